import { z } from 'zod'
import { cachedByKey } from '../../core/lib/cached.ts'
import { SourceError } from '../sources/source.errors.ts'
import { type HttpRequest, readBody } from './https.ts'
import type { Session } from './session.ts'

const BATCH_VMS = 500
const MAX_BYTES = 8 * 2 ** 20
const SILENCE_MS = 30_000

const Attached = z
  .array(z.object({ object_id: z.object({ id: z.string() }), tag_ids: z.array(z.string()).nullish() }))
  .nullish()
const Category = z.object({ name: z.string() })
const Tag = Category.extend({ category_id: z.string() })

/** `category:tag` by VM. Only the REST API of vCenter has tags, and it has sessions of its own. */
export async function readTags(
  session: Session,
  vmIds: readonly string[],
  signal: AbortSignal,
): Promise<Map<string, string[]>> {
  const tags = new Map<string, string[]>()
  if (!(await session.login(signal)).isVcenter) return tags
  const { config } = session
  let credentials: Record<string, string> = {
    authorization: `Basic ${Buffer.from(`${config.user}:${config.password}`).toString('base64')}`,
  }

  async function rest<T>(schema: z.ZodType<T>, method: HttpRequest['method'], path: string, body?: object): Promise<T> {
    const headers = { ...credentials, accept: 'application/json', 'content-type': 'application/json' }
    const request = { method, path: `/rest/com/vmware/cis/${path}`, headers, body: body && JSON.stringify(body) }
    using response = await session.send(config, { ...request, lane: 'tags', silenceMs: SILENCE_MS }, signal)
    if (response.status !== 200)
      throw new SourceError('refused', `The REST API of vCenter responds with HTTP ${response.status}.`)
    const text = (await readBody(response, MAX_BYTES)).toString()
    try {
      return schema.parse(JSON.parse(text || '{}').value)
    } catch (error) {
      throw new SourceError('malformed', 'The REST API of vCenter has sent an unexpected response.', error)
    }
  }
  const category = cachedByKey(id => rest(Category, 'GET', `tagging/category/id:${encodeURI(id)}`), Infinity)
  const nameOf = cachedByKey(async id => {
    const tag = await rest(Tag, 'GET', `tagging/tag/id:${encodeURI(id)}`)
    return `${(await category(tag.category_id)).name}:${tag.name}`
  }, Infinity)

  credentials = { 'vmware-api-session-id': await rest(z.string(), 'POST', 'session') }
  try {
    for (let at = 0; at < vmIds.length; at += BATCH_VMS) {
      const batch = { object_ids: vmIds.slice(at, at + BATCH_VMS).map(id => ({ type: 'VirtualMachine', id })) }
      const attached = await rest(
        Attached,
        'POST',
        'tagging/tag-association?~action=list-attached-tags-on-objects',
        batch,
      )
      for (const each of attached ?? [])
        tags.set(each.object_id.id, (await Promise.all((each.tag_ids ?? []).map(id => nameOf(id)))).sort())
    }
    return tags
  } finally {
    // A session that is left behind expires.
    await rest(z.unknown(), 'DELETE', 'session').catch(() => {})
  }
}
