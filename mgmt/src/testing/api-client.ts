import type { LightMyRequestResponse } from 'fastify'
import { expect } from 'vitest'
import type { Vm } from '../model/vms/vm.schema.ts'
import type { TestApp } from './app.ts'
import { fixedLevel } from './level.ts'

/** Sets the feature level that a host sees. */
export const setLevel = ({ deps }: TestApp, level: number): void =>
  void Object.assign(deps.core.level, fixedLevel(level))

/** Requests below `/api/v1` with the `credentials` of a token, as an automation tool sends them. */
export function apiClient(host: TestApp, credentials: object) {
  const send = (method: Parameters<TestApp['send']>[0], path: string, body?: object, headers: object = {}) =>
    host.send(method, `/api/v1${path}`, { ...credentials, 'if-match': '*', ...headers }, body)
  const get = async (path: string) => {
    const response = await send('GET', path)
    expect(response.statusCode, response.body).toBe(200)
    return response.json()
  }
  /** Waits for the task of a request to succeed, and returns the id of its resource. */
  const completed = async (request: Promise<LightMyRequestResponse>): Promise<string> => {
    const response = await request
    expect(response.statusCode, response.body).toBe(202)
    const { taskId, resourceId } = response.json()
    expect(await get(`/tasks/${taskId}?wait=60`)).toMatchObject({ status: 'succeeded', error: null })
    return resourceId
  }
  return {
    send,
    get,
    completed,
    async createVm(body: object): Promise<Vm> {
      return await get(`/vms/${await completed(send('POST', '/vms', body))}`)
    },
    /** The id of an item in a list. */
    async idOf(list: string, name: string): Promise<string> {
      const { items } = await get(list)
      return items.find((item: { name: string }) => item.name === name).id
    },
  }
}
export type ApiClient = ReturnType<typeof apiClient>
