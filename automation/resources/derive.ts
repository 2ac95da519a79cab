import { EXCEPTIONS, type Exception, NO_RESOURCES } from './exceptions.ts'
import { type ApiDocument, type Operation, requestFields, responseFields } from './fields.ts'
import { type Field, type Resource, type Setting, setting, snakeCase } from './model.ts'
import { withProject } from './projects.ts'

const PREFIX = '/api/v1'
const named = <T extends Field>(fields: readonly T[] | undefined, key: string) => fields?.find(each => each.key === key)
const takes = (operation: Operation | undefined, name: string) =>
  operation?.parameters?.some(each => each.in === 'query' && each.name === name) === true

const ACCEPT_LOSS = setting(
  'acceptLoss',
  'string',
  'the kinds of loss, such as `data` or `backup`, that a change may cause; others are refused',
  { list: true, option: true },
)

function unwrapped(fields: Field[]): Setting[] {
  return fields.flatMap(field =>
    field.key === 'config' && field.fields ? field.fields.map(each => ({ ...each, wrapped: true })) : [field],
  )
}

function settingsOf(created: Setting[], updated: Setting[], shown: Field[]): Setting[] {
  return [...created, ...updated.filter(({ key }) => !named(created, key))].map(field => {
    const { key } = field
    const change = named(updated, key)
    const holder = ['config', 'state'].find(each => named(named(shown, each)?.fields, key))
    const from = named(shown, key) ? [key] : holder && [holder, key]
    const create = named(created, key) !== undefined
    return {
      // Rules and routes that a configuration does not list are a difference.
      ...(create && field.list && field.fields && !field.required && { default: [] }),
      ...field,
      create,
      update: change !== undefined,
      ...(change?.nullable && { nullable: true }),
      ...(from && !field.secret && { from }),
      ...(key === 'confirmWithinSeconds' && { option: true }),
    }
  })
}

/** The setting for the VM, host or other resource that `path` is below. */
function parentOf(path: string): Setting | undefined {
  const [, collection] = /^\/(.+?)\/\{\w+\}/.exec(path) ?? []
  if (collection === undefined) return undefined
  const reference = collection === 'cluster/members' ? 'hosts' : collection
  const noun = reference.replace(/s$/, '').replace(/-(.)/g, (_, letter: string) => letter.toUpperCase())
  return setting(`${noun}Id`, 'string', 'id or name of what it belongs to', { required: true, reference })
}

function resourceAt(document: ApiDocument, path: string, exception: Exception): Resource | undefined {
  const at = (each: string) => document.paths[PREFIX + each] ?? {}
  const { get, patch, put, delete: remove } = at(path)
  const collection = path.replace(/\/\{\w+\}$/, '')
  const createPath = exception.createPath ?? collection
  const create = collection !== path && remove ? at(createPath).post : undefined
  const update = patch ?? put
  const main = create ?? update
  if (main === undefined) return undefined

  const [listPath, listKey] = exception.list ?? [collection, 'items']
  const list = collection !== path || exception.list ? at(listPath).get : undefined
  const shown = get ? responseFields(document, get) : named(responseFields(document, list), listKey)?.fields
  if (shown === undefined) return undefined
  const isPerHost = !create && takes(update, 'hostId')
  const parent = parentOf(isPerHost ? '/hosts/{id}' : create ? collection : path)
  const template = (each: string) => each.replace(/\{\w+\}/, '{parent}')
  const bodyOf = (operation: Operation | undefined) => unwrapped(requestFields(document, operation))
  const name = exception.name ?? snakeCase(main.operationId.replace(/^[a-z]+/, ''))
  const noun = name.replaceAll('_', ' ').replace(/\b(vm|vpn|acme|ldap|saml|bmc)\b/g, word => word.toUpperCase())
  const settings = [...(parent ? [parent] : []), ...settingsOf(bodyOf(create), bodyOf(update), shown)]
    .filter(({ key }) => !exception.without?.includes(key))
    .map(each => ({ ...each, ...exception.settings?.[each.key] }))
  const resource: Resource = {
    name,
    description: exception.description ?? (create ? `${noun}s` : `the ${noun.replace(/ settings$/, '')} settings`),
    path: create ? `${template(collection)}/{id}` : template(path) + (isPerHost ? '?hostId={parent}' : ''),
    ...(parent && { parent: parent.key }),
    ...(create && {
      createPath: template(createPath),
      identity: { key: 'name', property: 'name' },
    }),
    ...(exception.identity && { identity: exception.identity }),
    ...(update && { updateMethod: patch ? 'PATCH' : 'PUT' }),
    deletable: remove !== undefined,
    ...(exception.emptiedFirst && { emptiedFirst: exception.emptiedFirst }),
    ...(exception.holds && { holds: exception.holds }),
    gettable: get !== undefined,
    ...(list && { list: { path: template(listPath), key: listKey, paged: takes(list, 'exactName') } }),
    idKey: exception.idKey ?? 'id',
    settings: [...settings, ...(exception.more ?? []), ACCEPT_LOSS],
    state: named(shown, 'state')?.fields ?? [],
  }
  return exception.adapt?.(resource, each => requestFields(document, at(each).post)) ?? resource
}

/**
 * Every collection that has POST and DELETE is a resource, and so is every other path that has PUT or PATCH and can be
 * read. `document` is the OpenAPI document.
 */
export function resourcesOf(document: object): Resource[] {
  const api = document as ApiDocument
  return Object.keys(api.paths)
    .map(path => path.slice(PREFIX.length))
    .flatMap(path => (path in NO_RESOURCES ? [] : (resourceAt(api, path, EXCEPTIONS[path] ?? {}) ?? [])))
    .map(resource => withProject(resource, `${PREFIX}${resource.path}/actions/transfer` in api.paths))
    .sort((a, b) => (a.name < b.name ? -1 : 1))
}
