import { X509Certificate } from 'node:crypto'
import { projectIdOf } from '../../../mgmt/src/core/api/project-id.ts'
import { isAbsent, itemsOf, type Resource, type Values, valueAt, valuesOf } from '../../resources/model.ts'
import { isInProjects } from '../../resources/projects.ts'
import { attributesOf } from '../attributes.ts'
import { withIpConfigs } from '../plan/addresses.ts'
import { leafAt, mapLeaves } from '../plan/compare.ts'
import type { Api } from './api.ts'

/** Where a resource is. `id` is empty until it is known. */
export interface Address {
  resource: Resource
  parent: string
  id: string
}

export const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/

export function addressOf(resource: Resource, values: Values): Address {
  const parent = String(values[resource.parent ?? ''] ?? '')
  if (!resource.identity) return { resource, parent, id: parent || resource.name }
  const id = values[resource.createPath ? 'id' : resource.identity.key]
  return { resource, parent, id: typeof id === 'string' ? id : '' }
}

export const pathOf = ({ resource, parent, id }: Address, template = resource.path): string =>
  template.replace('{parent}', encodeURIComponent(parent)).replace('{id}', encodeURIComponent(id))

export async function listItems(api: Api, address: Address, name?: string): Promise<Values[]> {
  const { list } = address.resource
  if (list === undefined) return []
  const path = pathOf(address, list.path)
  return list.paged ? await api.list(path, name) : itemsOf((await api.find(path))?.[list.key])
}

/** The ids of the resources that users know by `name`. */
export async function idsNamed(api: Api, address: Address, name: string, siblings?: Values): Promise<string[]> {
  const { identity, idKey } = address.resource
  const within = identity?.within
  const projectId = isInProjects(address.resource) && siblings?.projectId
  const namesOf = (item: Values) => [item.name, item[identity?.property ?? 'name']].flat()
  return (await listItems(api, address, name))
    .filter(item => namesOf(item).some(each => String(each).toLowerCase() === name.toLowerCase()))
    .filter(item => !within || !siblings || item[within] === (siblings[within] ?? null))
    .filter(item => !projectId || projectIdOf(item) === projectId)
    .map(item => String(item[idKey]))
}

/** The attributes that the host reports. */
export function viewOf({ resource, parent, id }: Address, item: Values): Values {
  const reported = attributesOf(resource).flatMap(({ key, from, whenAbsent = null }) =>
    from ? [[key, valueAt(item, from) ?? whenAbsent]] : [],
  )
  const view = { ...Object.fromEntries(reported), ...(resource.parent && { [resource.parent]: parent }), id }
  return resource.name === 'vm' ? withIpConfigs(view) : view
}

/** Undefined only if the host says that it does not exist. */
export async function readItem(api: Api, address: Address): Promise<Values | undefined> {
  const { gettable, idKey, list } = address.resource
  const isOrphaned = async () => list?.paged && address.parent && !(await api.find(pathOf(address, list.path)))
  if (!gettable && (await isOrphaned())) return undefined
  const item = gettable
    ? await api.find(pathOf(address))
    : (await listItems(api, address)).find(each => each[idKey] === address.id)
  return item?.config === null ? undefined : item
}

export async function readResource(api: Api, address: Address): Promise<Values | undefined> {
  const item = await readItem(api, address)
  return item && viewOf(address, item)
}

export async function readExisting(api: Api, address: Address): Promise<Values> {
  const values = await readResource(api, address)
  if (values === undefined) throw new Error(`There is no ${address.resource.name} "${address.id}".`)
  return values
}

const OF_PROJECTS = /^\/(vms|folders|volumes|images|networks|security-groups)\/(?!.*%3A)/

/** Replaces names with ids, but for those that do not exist yet. What is `known` from the state takes no request. */
export async function resolveNames(
  api: Api,
  resource: Resource,
  values: Values,
  known?: { state: Values; stored: Values },
): Promise<Values> {
  const ids = new Map<string, unknown>()
  const resolved = () =>
    mapLeaves(attributesOf(resource), values, ({ reference }, value, path) => {
      if (!reference || isAbsent(value)) return value
      if (known && JSON.stringify(value) === JSON.stringify(leafAt(known.state, path) ?? null))
        return leafAt(known.stored, path)
      const idOf = (name: unknown) => {
        if (typeof name !== 'string' || name === '' || UUID.test(name)) return name
        const url = `/${reference}/${encodeURIComponent(name)}`
        if (!ids.has(url)) ids.set(url, name)
        return ids.get(url)
      }
      return Array.isArray(value) ? value.map(idOf) : idOf(value)
    })
  const project = typeof values.projectId === 'string' && values.projectId
  // The first pass collects the names.
  resolved()
  for (const [url, name] of ids) {
    // The name in the resource's own project comes first.
    const inProject = project && url.replace(OF_PROJECTS, `$&${encodeURIComponent(project)}:`)
    const own = inProject && inProject !== url ? await api.find(inProject) : undefined
    ids.set(url, valuesOf(own ?? (await api.find(url))).id ?? name)
  }
  return resolved()
}

/** A host reports its certificate by its fingerprint. */
export function withFingerprint(values: Values): Values {
  const { certificate } = values
  const isPem = typeof certificate === 'string' && certificate.includes('BEGIN CERTIFICATE')
  return isPem ? { ...values, certificate: new X509Certificate(certificate).fingerprint256 } : values
}

/** Finds a resource by its id or its name. */
export async function locate(api: Api, resource: Resource, parent: unknown, name: string): Promise<Address> {
  const address = addressOf(resource, await resolveNames(api, resource, { [resource.parent ?? '']: parent }))
  if (!resource.identity) return address
  const ids = UUID.test(name) ? [name] : await idsNamed(api, address, name)
  if (ids.length > 1) throw new Error(`Several resources are named "${name}". Use one of their ids: ${ids.join(', ')}.`)
  // The host also knows other forms, such as the path of a folder.
  const found = ids.length === 0 && resource.gettable ? await readItem(api, { ...address, id: name }) : undefined
  return { ...address, id: ids[0] ?? String(found?.[resource.idKey] ?? name) }
}
