import type { ApiClient } from '../lib/api.ts'
import { alternatives, type OpenApi, type Schema, valuesOf } from '../lib/openapi.ts'
import { finished, idOf } from './site.ts'

type Path = readonly (string | 0)[]

/** Every value of an enumeration in a request, and `true` for every flag, by its place in the body. */
function choices(document: OpenApi, schema: Schema, path: Path = []): { path: Path; value: unknown }[] {
  return alternatives(document, schema).flatMap(one => [
    ...(valuesOf(one) ?? (one.type === 'boolean' ? [true] : [])).map(value => ({ path, value })),
    ...Object.entries(one.properties ?? {}).flatMap(([key, inner]) => choices(document, inner, [...path, key])),
    ...(one.items === undefined ? [] : choices(document, one.items, [...path, 0])),
  ])
}

const choicesOfCreating = (document: OpenApi, list: string) =>
  choices(document, document.paths[`/api/v1${list}`]?.post?.requestBody?.content?.['application/json']?.schema ?? {})

function withValue(body: unknown, [key, ...rest]: Path, value: unknown): unknown {
  if (key === undefined) return value
  const inner = withValue((body as Record<string, unknown> | undefined)?.[key], rest, value)
  return key === 0 ? [inner] : { ...(body as object), [key]: inner }
}

/**
 * Creates a resource with each choice that `current` offers and `released` does not, since a release rejects a stored
 * record with a value that it does not know. A choice that needs further fields is refused, and left out.
 * Returns what was created.
 */
export async function createWithNewValues(api: ApiClient, released: OpenApi, current: OpenApi, networkId: string) {
  const bodies: Record<string, (index: number) => object> = {
    '/vms': () => ({ memoryMiB: 512, disks: [{ sizeGiB: 1 }], nics: [{ networkId }] }),
    '/volumes': () => ({ sizeBytes: 1024 ** 3 }),
    '/networks': index => ({ config: { type: 'bridged', description: '', vlan: 200 + index } }),
    '/tokens': () => ({ role: 'viewer' }),
  }
  const created: { list: string; id: string; choice: string }[] = []
  for (const [list, bodyOf] of Object.entries(bodies)) {
    const known = new Set(choicesOfCreating(released, list).map(choice => JSON.stringify(choice)))
    const added = choicesOfCreating(current, list).filter(choice => !known.has(JSON.stringify(choice)))
    for (const [index, { path, value }] of added.entries()) {
      const name = `new-value-${index}`
      const body = withValue({ name, ...bodyOf(index) }, path, value)
      const response = await api.call('POST', `/api/v1${list}`, { body })
      const choice = `${path.join('.')}: ${String(value)}`
      if (response.status === 400 || response.status === 409) continue
      await finished(api, Promise.resolve(response.body))
      created.push({ list, id: await idOf(api, list, name), choice })
    }
  }
  return created
}
