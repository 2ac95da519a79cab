import { connectionState, type Portal, portalText } from '../iscsi/iscsi.rules.ts'
import { parseNvmePortal } from './nvme.rules.ts'
import type { NvmeConnection, NvmeSubsystemConfig } from './nvme.schema.ts'

/** The connection to a subsystem through one portal. */
export interface Path extends Portal {
  nqn: string
}

/** A path that the host has. It remains while the host reconnects. */
export interface Controller extends Path {
  name: string
  isLive: boolean
  namespaces: string[]
}

export const keyOf = (path: Path): string => `${path.nqn} ${portalText(path)}`

const among = <T extends Path>(paths: readonly T[], path: Path) => paths.find(each => keyOf(each) === keyOf(path))

/** Each path once: a host that joins a cluster can bring a second record of the same subsystem. */
export function pathsOf(subsystems: readonly NvmeSubsystemConfig[]): Path[] {
  return subsystems
    .flatMap(({ nqn, portals }) =>
      portals.map(parseNvmePortal).flatMap(portal => ('problem' in portal ? [] : { nqn, ...portal })),
    )
    .filter((path, _, all) => among(all, path) === path)
}

export const missingPaths = (wanted: readonly Path[], controllers: readonly Controller[]): Path[] =>
  wanted.filter(path => among(controllers, path) === undefined)

/** Controllers that are no longer configured. Unless one `isReplaced`, removing it may take its disks away. */
export function surplusControllers(wanted: readonly Path[], controllers: readonly Controller[]) {
  const working = controllers.filter(each => each.isLive && among(wanted, each))
  return controllers
    .filter(each => among(wanted, each) === undefined)
    .map(each => ({ ...each, isReplaced: working.some(({ nqn }) => nqn === each.nqn) }))
}

/** `failures` has the reason of each path whose last attempt failed, by its key. */
export function connectionOf(
  config: NvmeSubsystemConfig,
  controllers: readonly Controller[],
  failures: ReadonlyMap<string, string>,
): NvmeConnection {
  const paths = pathsOf([config]).map(path => {
    const controller = among(controllers, path)
    if (controller === undefined) return { connected: false, problem: failures.get(keyOf(path)) }
    const lost = `The connection to ${portalText(path)} is lost. Check the network and the storage system.`
    return { connected: controller.isLive, problem: controller.isLive ? undefined : lost }
  })
  const problem = paths.flatMap(each => each.problem ?? []).join(' ') || null
  const status = connectionState(paths)
  const disks = controllers.find(({ nqn }) => nqn === config.nqn)?.namespaces ?? []
  return { status: status !== 'connected' && problem === null ? 'connecting' : status, disks, problem }
}
