import type { FastifyInstance, FastifyReply, FastifyRequest, RouteOptions } from 'fastify'
import { z } from 'zod'
import type { ResourceRef } from '../core/api/common.schema.ts'
import { collectionOfField } from '../core/api/references.ts'
import type { RequestObserver } from '../core/http/audit-hook.ts'
import { partsOf } from '../core/http/length-limits.ts'
import { withDeadline } from '../core/lib/deadline.ts'
import { changesOf, guestDetailsOf, isFields, leavesOf, recordable, settingsOf } from './changes.rules.ts'
import { CONFIRMATIONS, objectsIn, type RequestDetails } from './entries.rules.ts'

/** A change does not wait longer for its old values. */
const TIMEOUT_MS = 2_000
const MAX_REFERENCES = 50
/** Messages of other errors may quote the body of the request. */
const QUOTABLE = new Set([403, 404, 409, 412, 423, 503, 507])

interface Observed {
  objects: ResourceRef[]
  /** The VMs of the volumes among them, in whose timelines the request belongs too. */
  related?: ResourceRef[]
  names: Map<string, string>
  before?: { value: Record<string, unknown>; route: RouteOptions } | undefined
}

const fieldNames = (schema: unknown): string[] =>
  schema instanceof z.core.$ZodType
    ? [
        ...(schema instanceof z.ZodObject ? Object.keys(schema.shape) : []),
        ...partsOf(schema._zod.def).flatMap(fieldNames),
      ]
    : []

const textOf = (value: unknown) => (typeof value === 'string' ? recordable(value) : undefined)
const parentOf = (url: string) => url.slice(0, url.lastIndexOf('/'))

function parse(payload: unknown): Record<string, unknown> {
  try {
    const value: unknown = typeof payload === 'string' || Buffer.isBuffer(payload) ? JSON.parse(String(payload)) : {}
    return isFields(value) ? value : {}
  } catch {
    return {}
  }
}

/**
 * Finds the names and the old and new values for the audit log, for all routes alike. Old values come from the route that
 * reads the same path, so nothing is recorded that the API does not return.
 */
export function observeRequests(
  app: FastifyInstance,
  nameOf: (kind: string, id: string) => Promise<string | undefined>,
  usersOfVolume: (id: string) => ResourceRef[],
): RequestObserver<RequestDetails> {
  const readers = new Map<string, RouteOptions>()
  const observed = new WeakMap<FastifyRequest, Observed>()
  app.addHook('onRoute', route => {
    const isPlain = route.config?.audit === undefined && route.schema?.produces === undefined && !route.websocket
    if (route.method === 'GET' && isPlain) readers.set(route.url, route)
  })

  const read = async (route: RouteOptions, request: FastifyRequest): Promise<unknown> => {
    const { querystring } = route.schema ?? {}
    const query = querystring instanceof z.ZodType ? querystring.parse({}) : {}
    // Routes that return JSON use their reply only for headers.
    const reply = { header: () => reply } as unknown as FastifyReply
    return await route.handler.call(app, Object.create(request, { query: { value: query } }), reply)
  }
  /** An item without a route of its own is found in its list, or in its parent: a token, the disk of a VM. */
  const readBefore = async (request: FastifyRequest, id: string | undefined): Promise<Observed['before']> => {
    const { url = '' } = request.routeOptions
    const list = parentOf(url)
    const route =
      readers.get(url) ?? (/:\w+$/.test(url) ? (readers.get(list) ?? readers.get(parentOf(list))) : undefined)
    if (route === undefined) return undefined
    const whole = settingsOf(await read(route, request))
    if (route.url === url) return { value: whole, route }
    const items = whole[route.url === list ? 'items' : list.slice(list.lastIndexOf('/') + 1)]
    const item = Array.isArray(items) ? items.find(each => each.id === id) : undefined
    return item && { value: settingsOf(item), route }
  }

  const describe = async (request: FastifyRequest, seen: Observed, isValid: boolean) => {
    for (const object of seen.objects) object.name ||= (await nameOf(object.kind, object.id)) ?? ''
    if (!isValid || request.principal?.name === 'system') return
    const last = seen.objects.at(-1)
    const isUpdate = request.method === 'PATCH' || request.method === 'PUT'
    if (isUpdate || (request.method === 'DELETE' && last?.name === '')) {
      seen.before = await readBefore(request, last?.id)
      if (last !== undefined) last.name ||= textOf(seen.before?.value.name) ?? ''
    }
    const body = settingsOf(request.body)
    const leaves = Object.keys(body).flatMap(key =>
      leavesOf([body, seen.before?.value].map(each => ({ [key]: each?.[key] }))),
    )
    const references = leaves.flatMap(([, { name, values }]) => {
      const kind = /Ids?$/.test(name) ? collectionOfField(name, request.routeOptions.url) : undefined
      return values.flatMap(id => (kind !== undefined && typeof id === 'string' ? [{ kind, id }] : []))
    })
    for (const { kind, id } of references.slice(0, MAX_REFERENCES)) {
      const name = await nameOf(kind, id)
      if (name !== undefined) seen.names.set(id, name)
    }
    seen.related = seen.objects.flatMap(({ kind, id }) => (kind === 'volumes' ? usersOfVolume(id) : []))
  }

  return {
    async before(request, target, isValid) {
      if (request.principal === undefined || observed.has(request)) return
      const seen: Observed = { objects: objectsIn(target).map(each => ({ ...each, name: '' })), names: new Map() }
      // A request may be refused before the name in its path is replaced with an id.
      const [kind = '', name] = target.split('/')
      if (seen.objects.length === 0 && name !== undefined && name === (request.params as { id?: string }).id)
        seen.objects.push({ kind, id: name, name })
      observed.set(request, seen)
      await withDeadline(describe(request, seen, isValid), TIMEOUT_MS, 'it took too long').catch(error =>
        request.log.debug({ err: error }, 'the audit record lacks names or old values'),
      )
    },

    after(request, target, status, payload) {
      const seen = observed.get(request)
      if (seen === undefined) return { objects: [], changes: [] }
      const { objects, related = [], names, before } = seen
      // An invalid body can have any size and shape, and nothing was done with it.
      if (status === 400) return { objects: [...objects, ...related], changes: [] }
      const [response, body] = [parse(payload), settingsOf(request.body)]
      const inGuest = guestDetailsOf(request.routeOptions.config.audit, { ...settingsOf(request.query), ...body })
      if (status >= 400)
        return {
          objects: [...objects, ...related],
          changes: inGuest,
          message: QUOTABLE.has(status) ? textOf(response.message) : undefined,
        }

      const taskId = textOf(response.taskId)
      // The response to a change of a disk is its VM.
      const isOther = before?.value.id !== undefined && before.value.id !== response.id
      const after = taskId === undefined && !isOther ? settingsOf(response) : {}
      const isCreation = request.method === 'POST' && objects.length === 0 && (status === 201 || status === 202)
      const name = textOf(after.name ?? body.name)
      if (isCreation && name !== undefined) {
        const id = textOf(response.resourceId ?? response.id) ?? name
        objects.push({ kind: target.slice(target.lastIndexOf('/') + 1), id, name })
      }
      const isAction = before === undefined && request.method !== 'PATCH' && request.method !== 'PUT'
      // Of an action that returns no resource, only the names in its body are known to be no secrets.
      const responses = Object.values(before?.route.schema?.response ?? {})
      const named = Object.keys(body).filter(key => key === 'name' || names.has(String(body[key])))
      const readable = new Set(isAction ? named : responses.flatMap(fieldNames))
      const changes = changesOf({
        before: before?.value ?? {},
        body,
        after: isAction && status !== 201 ? {} : after,
        isReadable: field => readable.has(field),
        names,
      })
      const shown = isAction ? changes.filter(({ hidden }) => !hidden) : changes
      const accepted = [...(request.acceptance?.stated ?? [])].join(', ')
      if (accepted !== '') shown.push({ field: 'acceptLoss', from: null, to: accepted, hidden: false })
      for (const [field, to] of Object.entries(request.query ?? {}))
        if (CONFIRMATIONS.includes(field) && to !== 'false')
          shown.push({ field, from: null, to: String(to), hidden: false })
      return { objects: [...objects, ...related], changes: inGuest.length > 0 ? inGuest : shown, taskId }
    },
  }
}
