import { expect } from 'vitest'
import { FLOOR_LEVEL } from '../../mgmt/src/core/level/level.rules.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { ApiClient } from '../lib/api.ts'
import { finished, idOf } from './site.ts'

interface Request {
  method: string
  path: string
  body: object
  /** It cannot succeed here: it needs another machine, or changes something that is in use. */
  onlyRefused?: true
}

/** One request for each place where a setting of feature level 5 can be given. They can change what `populate` has stored. */
async function requestsOfLevel5(api: ApiClient, vmName: string): Promise<Request[]> {
  const vm = `/vms/${await idOf(api, '/vms', vmName)}`
  const [nic] = (await api.get<Vm>(`/api/v1${vm}`)).config.nics
  const inDefault = { name: 'in-default', tags: ['unused'], tagProjects: { projectIds: ['default'] } }
  return [
    { method: 'POST', path: '/cluster/rolling-restart', body: { force: true }, onlyRefused: true },
    { method: 'POST', path: '/schedules', body: { ...inDefault, action: 'start', schedule: { every: 'day' } } },
    {
      method: 'POST',
      path: '/alert-rules',
      body: { ...inDefault, target: 'vms', metric: 'cpuPercent', threshold: 99 },
    },
    { method: 'PATCH', path: `${vm}/nics/${nic?.id}`, body: { allowMacSpoofing: false } },
    { method: 'POST', path: `${vm}/nics`, body: { networkId: nic?.networkId, allowMacSpoofing: true } },
    { method: 'POST', path: '/projects', body: { name: 'with-reach', reachableSubnets: ['192.168.10.0/24'] } },
  ]
}

const send = (api: ApiClient, { method, path, body }: Request) =>
  api.call<{ message?: string }>(method, `/api/v1${path}`, { body, headers: { 'if-match': '*' } })

/** The simulator starts some VMs when it starts, and a running VM refuses some requests at any level. */
async function ensureOff(api: ApiClient, vmName: string): Promise<void> {
  const vm = `/api/v1/vms/${await idOf(api, '/vms', vmName)}`
  if ((await api.get<Vm>(vm)).state.power === 'running') await finished(api, api.post(`${vm}/actions/stop`))
}

export async function expectHigherLevelsToBeRefused(
  api: ApiClient,
  { vmName, remedy }: { vmName: string; remedy: string },
): Promise<void> {
  await ensureOff(api, vmName)
  for (const request of await requestsOfLevel5(api, vmName)) {
    const refusal = { status: 409, body: { message: expect.stringContaining(`level is ${FLOOR_LEVEL}. ${remedy}`) } }
    expect(await send(api, request), JSON.stringify(request)).toMatchObject(refusal)
  }
}

export async function expectHigherLevelsToWork(api: ApiClient, vmName: string): Promise<void> {
  await ensureOff(api, vmName)
  for (const request of (await requestsOfLevel5(api, vmName)).filter(({ onlyRefused }) => !onlyRefused)) {
    const { status, body } = await send(api, request)
    expect(status, `${JSON.stringify(request)}: ${body.message}`).toBeLessThan(300)
    await finished(api, Promise.resolve(body))
  }
}
