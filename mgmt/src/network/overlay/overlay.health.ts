import type { ClusterPort } from '../../cluster/cluster.port.ts'
import type { Core } from '../../core/api/ports.ts'
import type { OverlayDriver } from './overlay.driver.ts'

/** What is wrong with all overlay networks on this host. */
export interface OverlayTrouble {
  readonly status: 'degraded' | 'down'
  readonly problem: string
}

interface Watched {
  readonly driver: Pick<OverlayDriver, 'observe'>
  readonly cluster: () => Pick<ClusterPort, 'get'>
  /** False while there is neither an overlay network nor a security group, and nothing runs. */
  isInUse(): boolean
  hasOverlays(): boolean
  /** The last attempt to configure the host has failed. */
  hasFailed(): boolean
  /** Resolves when the attempt that is in progress has ended. */
  idle(): Promise<void>
  repair(): Promise<void>
  onChange(): void
}

/** While something is wrong, checks are this much more frequent. */
const HURRY = 3

/** Checks OVN and the tunnels regularly, and repairs them. */
export function createOverlayHealth(core: Pick<Core, 'hostId' | 'log' | 'workers'>, watched: Watched, everyMs: number) {
  const { driver, cluster, isInUse, hasOverlays, hasFailed, idle, repair, onChange } = watched
  let trouble: OverlayTrouble | undefined
  /** The hosts that did not respond in the last check. One miss is normal while a host sets up its end of the tunnel. */
  let missed: readonly string[] = []

  let tunnels: Record<string, boolean> = {}

  const diagnose = async (): Promise<OverlayTrouble | undefined> => {
    const { members } = await cluster().get()
    const host = members.find(({ id }) => id === core.hostId)?.name ?? 'this host'
    // A host that is off or unreachable has an alert of its own.
    const peers = members.filter(
      ({ id, status, role }) => hasOverlays() && id !== core.hostId && status === 'online' && role !== 'witness',
    )
    const { failure, unreachable } = await driver.observe(peers.map(({ id }) => id)).catch(error => {
      core.log.warn({ err: error }, 'the state of overlay networks cannot be read')
      return { failure: 'OVN is not responding', unreachable: missed }
    })
    const cutOff = peers.filter(({ id }) => unreachable.includes(id) && missed.includes(id))
    const reached = failure === null ? peers.filter(({ id }) => !unreachable.includes(id)) : []
    tunnels = Object.fromEntries([...reached, ...cutOff].map(peer => [peer.id, reached.includes(peer)]))
    missed = unreachable
    if (failure !== null) {
      const effect = hasOverlays()
        ? 'VMs there get no addresses, and those that start or migrate are not connected'
        : 'Security groups there keep their rules, and members that start or migrate are not connected'
      return { status: 'down', problem: `On ${host}, ${failure}. ${effect}. See the logs of the host.` }
    }
    if (hasFailed()) {
      return { status: 'degraded', problem: `Changes cannot be applied on ${host}. See the logs of the host.` }
    }
    if (cutOff.length === 0) return undefined
    const names = cutOff.map(({ name }) => name).join(', ')
    const advice = 'Allow UDP port 51820 between the hosts, and check that they run the same version.'
    return { status: 'degraded', problem: `The tunnel from ${host} to ${names} is down. ${advice}` }
  }

  const check = async () => {
    await idle()
    const found = isInUse() ? await diagnose() : undefined
    // The last network may have been deleted meanwhile.
    const next = isInUse() ? found : undefined
    if (!isInUse()) missed = []
    if (next?.problem === trouble?.problem) return
    trouble = next
    onChange()
  }

  const isSuspect = () => trouble !== undefined || missed.length > 0 || hasFailed()
  const { wake } = core.workers.add('overlay-health', {
    title: 'Checking OVN and its tunnels',
    everyMs,
    retryMs: everyMs / HURRY,
    maxRetryMs: everyMs / HURRY,
    alert: false,
    mayHang: true,
    when: () => isInUse() || isSuspect(),
    async run({ again }) {
      await check()
      if (isSuspect()) await repair()
      again(isSuspect() ? everyMs / HURRY : everyMs)
    },
  })

  return { trouble: () => (isInUse() ? trouble : undefined), tunnels: () => (isInUse() ? tunnels : {}), check, wake }
}
