import { expect } from 'vitest'
import type { Random } from '../simulation/random.ts'
import type { TestSite } from '../sites.ts'

/** What a user can do to one VM and its copies at a site. The VM, its replication, standby and plan share a name. */

const PATIENCE_MS = 15_000

export interface Turn {
  site: TestSite
  name: string
  random: Random
}

/** A standby that is created beside a paused one gets a suffix, and so does its VM. */
export const vmAt = ({ deps }: TestSite, name: string) =>
  deps.features.vms.service.list().find(vm => vm.name.replace(/(-[0-9a-f]{6})+$/, '') === name)
export const linkOf = ({ deps }: TestSite) => deps.features.sites.service.list()[0]

export function isLive(site: TestSite, name: string): boolean {
  const vm = vmAt(site, name)
  return vm !== undefined && vm.state.power !== 'off' && vm.config.nics.some(nic => nic.connected !== false)
}

/** A copy waits ten minutes for a broken link. A user cancels it. */
async function outcomeOf(site: TestSite, taskId: string) {
  const { tasks } = site.deps.core
  for (;;) {
    const task = await tasks.wait(taskId, AbortSignal.timeout(PATIENCE_MS)).catch(() => undefined)
    if (task?.status === 'cancelled') return { error: { message: 'cancelled' } }
    if (task !== undefined) return task
    if (linkOf(site)?.state.status !== 'connected') await site.api.send('POST', `/tasks/${taskId}/actions/cancel`)
  }
}

/** Waits for the task of a request, and returns its refusal or error. Those are allowed, but internal errors are not. */
export async function attempt(
  site: TestSite,
  ...request: Parameters<TestSite['api']['send']>
): Promise<string | undefined> {
  const response = await site.api.send(...request)
  const body = response.body ? response.json() : {}
  const { error } = response.statusCode === 202 ? await outcomeOf(site, body.taskId) : { error: undefined }
  const failure = response.statusCode >= 400 ? body : error
  expect(failure?.code, `${request[0]} ${request[1]}: ${failure?.message}`).not.toBe('internal')
  return failure?.message
}

const act = (list: string, verb: string, body?: (turn: Turn) => object) => (turn: Turn) =>
  attempt(turn.site, 'POST', `/${list}/${turn.name}/actions/${verb}`, body?.(turn))
const toggle = (list: string) => async (turn: Turn) => {
  const path = `/${list}/${turn.name}`
  return await attempt(turn.site, 'PATCH', path, { enabled: !(await turn.site.api.get(path)).config.enabled })
}
const remove = (list: string) => (turn: Turn) => attempt(turn.site, 'DELETE', `/${list}/${turn.name}`)
const discarding = ({ random }: Turn) => ({ discardChanges: !random.oneIn(4) })
/** A careless user also vouches for a VM that is off. */
const reversing = (turn: Turn) => {
  const { discardChanges } = discarding(turn)
  return { discardChanges, confirmed: discardChanges }
}

async function replicate(turn: Turn) {
  const { site, name } = turn
  const body = { name, vmId: name, siteId: linkOf(site)?.id, intervalSeconds: 3600 }
  return (await attempt(site, 'POST', '/replications', body)) ?? (await act('replications', 'run')(turn))
}

function connect({ site, name }: Turn) {
  const nicId = vmAt(site, name)?.config.nics[0]?.id
  return attempt(site, 'PATCH', `/vms/${name}/nics/${nicId}`, { connected: true })
}

/** What exists at a site. Each action needs one of these. */
type Need = 'vm' | 'off' | 'on' | 'locked' | 'unreplicated' | 'replication' | 'standby' | 'plan'

const ACTIONS: [name: string, need: Need, weight: number, run: (turn: Turn) => Promise<string | undefined>][] = [
  ['start', 'off', 8, act('vms', 'start')],
  ['stop', 'on', 2, act('vms', 'stop')],
  ['shut down', 'on', 1, act('vms', 'shutdown')],
  ['delete the VM', 'off', 1, remove('vms')],
  ['allow starts', 'locked', 10, act('vms', 'allow-starts')],
  ['connect the adapter', 'locked', 2, connect],
  ['undo for the VM', 'unreplicated', 2, act('vms', 'undo-failover', discarding)],
  ['reverse for the VM', 'unreplicated', 2, act('vms', 'reverse-replication', reversing)],
  ['replicate', 'unreplicated', 2, replicate],
  ['migrate', 'vm', 1, act('vms', 'migrate-to-site', ({ site }) => ({ siteId: linkOf(site)?.id, keepSource: true }))],
  ['run a cycle', 'replication', 1, act('replications', 'run')],
  ['pause or resume the replication', 'replication', 1, toggle('replications')],
  ['delete the replication', 'replication', 4, remove('replications')],
  ['pause or resume the standby', 'standby', 2, toggle('standby-vms')],
  ['delete the standby', 'standby', 1, remove('standby-vms')],
  [
    'fail the standby over',
    'standby',
    4,
    act('standby-vms', 'fail-over', ({ random }) => ({ update: random.oneIn(3), start: !random.oneIn(5) })),
  ],
  ['test the plan', 'standby', 1, act('recovery-plans', 'test', () => ({ bootSeconds: 1 }))],
  ['planned failover', 'plan', 3, act('recovery-plans', 'fail-over', () => ({ type: 'planned' }))],
  ['unplanned failover', 'plan', 4, act('recovery-plans', 'fail-over', () => ({ type: 'unplanned' }))],
  ['undo for the plan', 'plan', 2, act('recovery-plans', 'undo-failover', discarding)],
  ['reverse for the plan', 'plan', 2, act('recovery-plans', 'reverse', reversing)],
]

/** The actions that are worth trying at a site, each as often as its weight. */
export async function actionsAt(site: TestSite, name: string) {
  const { features } = site.deps
  const has = async ({ store }: { store: { list(): Promise<{ name: string }[]> } }) =>
    (await store.list()).some(each => each.name === name)
  const state = vmAt(site, name)?.state
  const replication = await has(features.replication.service.resources)
  const exists: Record<Need, boolean> = {
    vm: state !== undefined,
    off: state?.power === 'off',
    on: state?.power === 'running',
    locked: state?.startLock !== undefined,
    unreplicated: state !== undefined && !replication,
    replication,
    standby: await has(features.standbys.service.resources),
    plan: (await site.api.send('GET', `/recovery-plans/${name}/runs`)).statusCode === 200,
  }
  return ACTIONS.flatMap(([action, need, weight, run]) => Array(exists[need] ? weight : 0).fill({ action, run })) as {
    action: string
    run: (typeof ACTIONS)[number][3]
  }[]
}
