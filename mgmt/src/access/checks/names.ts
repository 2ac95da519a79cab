import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { DEFAULT_PROJECT_ID } from '../../core/api/project-id.ts'
import type { NameLookup } from '../../core/http/names.ts'
import { kindsNamed } from '../../core/kinds/registry.ts'
import { isAvailableIn } from '../../model/projects/sharing.rules.ts'
import { type CheckContext, callOf } from './context.ts'
import { type Fields, paramsOf, projectOfNew } from './subject.ts'

/** They are looked up in the VM of the path, which has been checked. */
const PARTS_OF_VMS = new Set(['disks', 'nics', 'snapshots'])

/** `shop:web`. A slash could not be part of a path. */
const QUALIFIED = /^([\w.-]{1,63}):(.{1,100})$/
/** `web (shop)`, as the UI shows a name that several projects have. */
const SHOWN = /^(.{1,100}) \(([\w.-]{1,63})\)$/

/** A folder is also found by its path, which is the name of none. */
const isPath = (kind: string, name: string) => kind === 'folders' && name.includes('/')

async function findQualified(
  context: CheckContext,
  request: FastifyRequest,
  kind: string,
  text: string,
  lookup: NameLookup,
): Promise<string[]> {
  const { inventory, policy } = context
  const [, prefix, name = ''] =
    QUALIFIED.exec(text.toLowerCase()) ?? QUALIFIED.exec(text.toLowerCase().replace(SHOWN, '$2:$1')) ?? []
  const project =
    prefix && policy.projects.values().find(each => each.id === prefix || each.name.toLowerCase() === prefix)
  if (!project) return []
  await inventory.load()
  const atPath = isPath(kind, name) ? await lookup.ids(name, request, undefined) : []
  const named = inventory
    .existing()
    .filter(item => item.kind === kind && item.projectId === project.id)
    .filter(item => item.name.toLowerCase() === name || atPath.includes(item.id))
  return [...named].filter(callOf(context, request).caller.sees).map(({ id }) => id)
}

/**
 * Finds a name among what the caller can see. If several projects have it, the one that the request is about wins, or
 * else the default project, so that scripts keep working when a project uses the same names.
 */
export const withinProjects = (context: CheckContext, kind: string, lookup: NameLookup): NameLookup => ({
  ...lookup,
  name: kindsNamed(kind)[0]?.inProjects
    ? lookup.name.or(z.string().regex(QUALIFIED)).or(z.string().regex(SHOWN))
    : lookup.name,
  async ids(name, request, values) {
    const { inventory, policy } = context
    const qualified = await findQualified(context, request, kind, name, lookup)
    if (qualified.length > 0) return qualified
    const found = await lookup.ids(name, request, values)
    const hasProjects = policy.projects.size > 1
    if (PARTS_OF_VMS.has(kind) || (request.access === undefined && !hasProjects)) return found
    if (hasProjects || policy.grants.size > 0) await inventory.load()
    const call = callOf(context, request)
    const wanted = name.toLowerCase()
    const isNamed = (item: { id: string; name: string }) =>
      isPath(kind, name) ? found.includes(item.id) : item.name.toLowerCase() === wanted
    const named = [...inventory.existing().filter(item => item.kind === kind && isNamed(item))]
    const ids = [...new Set([...found, ...named.map(({ id }) => id)])].filter(id => call.caller.seesRef({ kind, id }))
    if (ids.length < 2 || !kindsNamed(kind)[0]?.inProjects) return ids

    const ofNew = call.operation?.on === 'new' ? projectOfNew(context, call, values as Fields) : undefined
    const projectId = ofNew ?? inventory.find(paramsOf(request).id)?.projectId ?? DEFAULT_PROJECT_ID
    const usable = named.filter(item => ids.includes(item.id) && isAvailableIn(policy.projects.get(projectId), item))
    const nearest = [usable.filter(item => item.projectId === projectId), usable].find(items => items.length > 0)
    return nearest?.map(({ id }) => id) ?? ids
  },
})
