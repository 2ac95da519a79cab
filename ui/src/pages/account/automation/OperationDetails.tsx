import type { CommandSpec } from '../../../../../automation/commands/derive.ts'
import {
  type ApiDocument,
  type Content,
  itemVariantsOf,
  type Operation,
  propertiesOf,
  variantsOf,
} from '../../../../../automation/commands/openapi.ts'
import { Properties } from './Properties.tsx'

type Props = { document: ApiDocument; operation: Operation; spec: CommandSpec | undefined }

const PLACES = { path: 'Path parameters', query: 'Query parameters', header: 'Headers' }

function sectionsOf({ document, operation: { parameters = [], requestBody, responses } }: Props) {
  const bodyOf = (title: string, content: Content = {}) => {
    const [first] = Object.values(content)
    const variants = variantsOf(document, first?.['x-itemSchema'] ?? first?.schema ?? {})
    return {
      title: [title, ...Object.keys(content)].join(' · '),
      properties: propertiesOf(itemVariantsOf(document, variants)),
    }
  }
  const places = Object.entries(PLACES).map(([place, title]) => ({
    title,
    properties: parameters
      .filter(each => each.in === place)
      .map(({ name, schema, description = '', required = false }) => ({
        name,
        required,
        schema: { description, ...schema },
      })),
  }))
  return [
    ...places.filter(({ properties }) => properties.length > 0),
    ...(requestBody ? [bodyOf('Request body', requestBody.content)] : []),
    ...Object.entries(responses).flatMap(([status, { content }]) =>
      Number(status) < 400 ? bodyOf(`Response ${status}`, content) : [],
    ),
  ]
}

export function OperationDetails(props: Props) {
  const { document, operation, spec } = props
  const facts = {
    Operation: operation.operationId,
    Permission: operation['x-permission'],
    Command: spec?.words && ['lqx', ...spec.words, ...spec.parameters.map(name => name.toUpperCase())].join(' '),
    Errors: Object.keys(operation.responses)
      .filter(status => Number(status) >= 400)
      .join(', '),
  }
  return (
    <div className="flex flex-col gap-3 py-1">
      {operation.description && <p className="text-pretty">{operation.description}</p>}
      <dl>
        {Object.entries(facts)
          .filter(([, value]) => value)
          .map(([label, value]) => (
            <div key={label} className="flex items-baseline gap-2">
              <dt className="w-24 shrink-0 text-ink-2">{label}</dt>
              <dd className="font-mono text-xs wrap-anywhere">{value}</dd>
            </div>
          ))}
      </dl>
      {sectionsOf(props).map(({ title, properties }) => (
        <section key={title}>
          <h3 className="font-semibold">{title}</h3>
          <Properties document={document} properties={properties} />
        </section>
      ))}
    </div>
  )
}
