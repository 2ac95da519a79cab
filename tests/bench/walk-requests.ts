import { readFileSync } from 'node:fs'
import type { Vm } from '../../mgmt/api-types.ts'
import { newId } from '../../mgmt/src/core/lib/id.ts'
import type { ApiClient } from '../lib/api.ts'
import { inRepo } from '../lib/paths.ts'
import { taskDone } from '../lib/tasks.ts'

/** Each run of a change has to leave something to do for the next one. */
export type Step = (run: number) => Promise<unknown>

interface Documented {
  parameters?: { name: string; in: string; required?: boolean; schema: { maximum?: number } }[]
  responses: Record<string, { content?: Record<string, unknown> }>
}

const BASE = '/api/v1'
/** The items of these lists that stand for all. Of other lists, it is the first. */
const CHOSEN: Record<string, string> = { '/pools': 'shared', '/networks': 'vlan-0' }

/** The client would take lines of JSON for one document. */
const QUERIES: Record<string, string> = { '/audit/export': '?format=csv' }

function queryOfLargestPage(query: NonNullable<Documented['parameters']>): string {
  const most = query.find(({ name }) => name === 'limit')?.schema.maximum
  return most === undefined ? '' : `?limit=${most}`
}

/** Streams never end, and the part `threads` measures files. */
const STREAMS = ['text/event-stream', 'application/octet-stream']
const isStream = ({ responses }: Documented) =>
  responses[200] === undefined || STREAMS.some(type => responses[200]?.content?.[type] !== undefined)

/** A VM that runs, and has a year of metrics. */
export async function runningVm(api: ApiClient): Promise<Vm> {
  const { items } = await api.get<{ items: Vm[] }>(`${BASE}/vms?limit=12`)
  const vm = items.find(({ name, state }) => name.startsWith('vm-') && state.power === 'running')
  if (vm === undefined) throw new Error('no VM runs')
  return vm
}

/**
 * Every GET operation of the OpenAPI document, with the largest page. Those are `skipped` that are streams, that need an
 * item which the estate lacks, or that it refuses, as it does those of a cluster.
 */
export async function readsOf(api: ApiClient): Promise<{ steps: Map<string, Step>; skipped: string[] }> {
  const { paths }: { paths: Record<string, { get?: Documented }> } = JSON.parse(
    readFileSync(inRepo('mgmt/openapi.json'), 'utf8'),
  )
  const vm = await runningVm(api)
  const ids = new Map<string, string | undefined>([['/vms', vm.id], ...Object.entries(CHOSEN)])
  const idIn = async (list: string) => {
    if (!ids.has(list)) {
      const { body } = await api.call<{ items?: { id: string }[] }>('GET', `${BASE}${list}?limit=1`)
      ids.set(list, body?.items?.[0]?.id)
    }
    return ids.get(list)
  }
  const year = 'seconds=31000000'
  const further = [
    '/backups?limit=50',
    `/backups?vmId=${vm.id}`,
    `/backup-targets/vault/backups/${await idIn('/backups')}`,
    `/account/permissions?resourceId=${vm.id}`,
    `/hosts/${vm.state.hostId}/metrics?${year}`,
    `/vms/${vm.id}/metrics?${year}`,
    `/volumes/${vm.config.disks[0]?.volumeId}/move-preview?poolId=local`,
    '/monitoring/heat-maps/vms?seconds=604800',
    '/timeline?search=nowhere',
    '/timeline?user=nobody',
    '/timeline?status=failed',
    `/timeline?hostId=${newId()}`,
    `/timeline?object=${vm.id}`,
    '/vms?name=vm-99',
  ]
  const steps = new Map<string, Step>()
  const skipped: string[] = []
  const add = (name: string, url: string) => steps.set(`GET ${name}`, () => api.ok('GET', url, { timeoutMs: 600_000 }))
  for (const [path, { get }] of Object.entries(paths)) {
    if (get === undefined) continue
    const name = path.replace(BASE, '')
    const query = get.parameters?.filter(each => each.in === 'query') ?? []
    const [list = '', rest] = name.split('/{id}')
    const url = rest === undefined ? path : path.replace('{id}', (await idIn(list)) ?? '{id}')
    if (isStream(get) || url.includes('{') || query.some(({ required }) => required)) skipped.push(name)
    else add(name, `${url}${QUERIES[name] ?? queryOfLargestPage(query)}`)
  }
  for (const path of further) add(path.replace(/[0-9a-f-]{36,}/g, '{id}'), `${BASE}${path}`)
  return { steps, skipped }
}

export const FLOOD = 'refuse 70,000 unknown keys'

/** The changes that users make most, each until its task has ended. */
export function changesOf(api: ApiClient): Map<string, Step> {
  const ended = async (response: Promise<{ taskId?: string } | undefined>) => {
    const { taskId } = (await response) ?? {}
    if (taskId !== undefined) await taskDone(api, { taskId })
  }
  const post = (path: string, body?: object) => ended(api.post(`${BASE}${path}`, body))
  const change = (method: 'PATCH' | 'PUT' | 'DELETE', path: string, body?: object) =>
    ended(api.change(method, `${BASE}${path}`, body))
  const vm = {
    memoryMiB: 256,
    tags: ['team-0'],
    disks: [{ sizeGiB: 1, poolId: 'shared' }],
    nics: [{ networkId: 'vlan-0' }],
  }
  const unknownKeys = Object.fromEntries(Array.from({ length: 70_000 }, (_, index) => [`k${index}`, 0]))
  return new Map<string, Step>([
    ['create a VM', run => post('/vms', { ...vm, name: `new-${run}` })],
    ['start it', run => post(`/vms/new-${run}/actions/start`)],
    ['edit it', run => change('PATCH', `/vms/new-${run}`, { tags: ['team-0', 'tier-0'] })],
    ['take a snapshot of it', run => post(`/vms/new-${run}/snapshots`, { name: 'first' })],
    ['back it up', run => post(`/vms/new-${run}/actions/back-up`, { backupTargetId: 'vault' })],
    ['stop it', run => post(`/vms/new-${run}/actions/stop`)],
    ['clone it', run => post(`/vms/new-${run}/actions/clone`, { name: `clone-${run}` })],
    ['delete the clone', run => change('DELETE', `/vms/clone-${run}`)],
    ['edit a security group', run => change('PATCH', '/security-groups/group-0', { description: `${run}` })],
    ['edit a backup job', run => change('PATCH', '/backup-jobs/job-0', { bandwidthMiBps: 100 + run })],
    [
      'rename a folder',
      run => change('PATCH', `/folders/${run ? `renamed-${run - 1}` : 'folder-0'}`, { name: `renamed-${run}` }),
    ],
    [FLOOD, () => api.call('POST', `${BASE}/vms`, { body: unknownKeys })],
    ['verify the audit log', () => post('/audit/actions/verify')],
    [
      'shorten its retention',
      run => change('PUT', '/settings/audit-retention', { days: Math.max(30, 250 - 110 * run) }),
    ],
  ])
}
