import { readFileSync } from 'node:fs'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { isValidElement, type ReactNode } from 'react'
import { renderToStaticMarkup } from 'react-dom/server'
import type { ApiRequest } from '../../../../automation/commands/snippets.ts'
import { recordRequests } from '../recording.ts'
import { SAMPLE_ID, SAMPLE_TEXT, sampleOf, schemaNamed } from './api-samples.ts'

/* Opens the forms of a file without a browser, and submits them as they are. */

/** The stand-ins for the frames of forms add a function here that submits. */
export const submits: (() => unknown)[] = []

export type Values = Record<string, unknown>

/** A value of the type that the source declares for a property; undefined if it is optional and `isBare`. */
function propertyOf(source: string, name: string, set: Values, isBare: boolean): unknown {
  if (/^on[A-Z]/.test(name)) return () => {}
  const declared = new RegExp(
    `[{;,\\n] *${name}(\\??): (?:readonly )?(?:Tagged<|Pick<)?([A-Z]\\w+|string|number|boolean)([^;}\\n]*)`,
  )
  const [, optional = '?', type = '', rest = ''] = declared.exec(source) ?? []
  if (isBare && (optional || rest.includes('undefined'))) return undefined
  const schema = schemaNamed(type)
  const plain: Values = { string: /id$/i.test(name) ? SAMPLE_ID : SAMPLE_TEXT, number: 0, boolean: false }
  const value = schema ? sampleOf(schema, set) : plain[type]
  return value !== undefined && /^>?\[\]/.test(rest) ? [value] : value
}

// biome-ignore lint/suspicious/noExplicitAny: each control has properties of its own
type Inputs = Record<string, (props: any) => unknown>

/** Types a text, unless the field has one. */
export const typing =
  (text: string): Inputs[string] =>
  ({ value, onChange }) =>
    value || onChange({ target: { value: text } })

/** What a user enters into the first control with each name, in a form that sends nothing without that. */
const INPUTS: Inputs = {
  Input: typing(`new-${SAMPLE_TEXT}`),
  Combobox: ({ value, onChange }) => value || onChange(SAMPLE_ID),
}

/** React renders a component again when its own state changes meanwhile, so this works without a browser. */
function fillIn(node: ReactNode, unused: Inputs): void {
  if (Array.isArray(node)) for (const each of node) fillIn(each, unused)
  if (!isValidElement<{ children?: ReactNode }>(node)) return
  if (typeof node.type === 'function') {
    unused[node.type.name]?.(node.props)
    delete unused[node.type.name]
  }
  fillIn(node.props.children, unused)
}

/** Calls a component instead of rendering it, so that its state is that of this one. */
function Opened({ render, unused }: { render: () => ReactNode; unused: Inputs }) {
  const tree = render()
  fillIn(tree, unused)
  return tree
}

async function requestsOf(render: () => ReactNode, inputs: Inputs): Promise<ApiRequest[]> {
  const client = new QueryClient({ defaultOptions: { queries: { retry: false, gcTime: Number.POSITIVE_INFINITY } } })
  // Each rendering names further queries, and the next one has their data.
  for (;;) {
    submits.length = 0
    renderToStaticMarkup(
      <QueryClientProvider client={client}>
        <Opened render={render} unused={{ ...inputs }} />
      </QueryClientProvider>,
    )
    const unread = client.getQueryCache().findAll({ predicate: ({ state }) => state.status === 'pending' })
    if (unread.length === 0) return submits.flatMap(recordRequests)
    await Promise.allSettled(unread.map(query => query.fetch()))
  }
}

/** What a form needs besides samples: properties that do not follow from their types, and special input. */
export type Needs = { props?: Values; inputs?: Inputs }

/**
 * The requests of all components of a file, each with and without its optional properties. `errors` come from
 * components that need more than samples.
 */
export async function untouchedRequests(file: string, set: Values, needs: Needs = {}) {
  const source = readFileSync(file, 'utf8')
  const { components } = await import(/* @vite-ignore */ `${file}?components`)
  const names = [...new Set([...(source.match(/\b[a-z]\w*(?=\??: )/g) ?? []), 'onClose'])]
  const requests: ApiRequest[] = []
  const errors = new Set<string>()
  for (const [name, component] of Object.entries<(props: Values) => ReactNode>(components))
    for (const isBare of [true, false]) {
      const derived = Object.fromEntries(names.map(key => [key, propertyOf(source, key, set, isBare)]))
      const render = () => component({ ...derived, ...needs.props })
      try {
        const untouched = await requestsOf(render, {})
        requests.push(...(untouched.length > 0 ? untouched : await requestsOf(render, { ...INPUTS, ...needs.inputs })))
      } catch (error) {
        errors.add(`${name}: ${error}`)
      }
    }
  return { requests, errors: [...errors] }
}
