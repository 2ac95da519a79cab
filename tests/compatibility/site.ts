import type { ApiClient } from '../lib/api.ts'
import { taskDone } from '../lib/tasks.ts'

export interface Named {
  id: string
  name: string
}

export const USER_PASSWORD = 'another long password'
export const SSH_KEY =
  'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8g admin@example.org'

export const listOf = async <T = Named>(api: ApiClient, path: string): Promise<T[]> =>
  (await api.get<{ items: T[] }>(`/api/v1${path}?limit=500`)).items

/** Waits for the task of a response, if it has one. */
export async function finished<T>(api: ApiClient, request: Promise<T>): Promise<T> {
  const response = await request
  const taskId = (response as { taskId?: string | null } | undefined)?.taskId
  if (taskId) await taskDone(api, { taskId })
  return response
}

export async function idOf(api: ApiClient, path: string, name: string): Promise<string> {
  const found = (await listOf(api, path)).find(item => item.name === name)
  if (found === undefined) throw new Error(`${path} does not list ${name}`)
  return found.id
}

/** Where test data is written. Names begin with `prefix`; `index` keeps the subnets of several sites apart. */
export function siteOf(api: ApiClient, prefix: string, index: number, hostId: string | undefined) {
  const post = <T>(path: string, body?: object) => finished(api, api.post<T>(`/api/v1${path}`, body))
  const put = (path: string, body: object) => finished(api, api.change('PUT', `/api/v1${path}`, body))
  async function create(path: string, name: string, body: object = {}): Promise<string> {
    await post(path, { name: `${prefix}-${name}`, ...body })
    return await idOf(api, path, `${prefix}-${name}`)
  }
  return { api, prefix, index, hostId, post, put, create }
}
export type Site = ReturnType<typeof siteOf>

export const patch = ({ api }: Site, path: string, body: object) =>
  finished(api, api.change('PATCH', `/api/v1${path}`, body))
