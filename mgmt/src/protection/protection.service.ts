import type { Core, Service } from '../core/api/ports.ts'
import type { Kind } from '../core/kinds/declarations.ts'
import { followKind } from '../core/kinds/kind-reader.ts'
import { openSingleton } from '../core/kinds/record-store.ts'
import { kindsNamed } from '../core/kinds/registry.ts'
import type { Change, Judge } from '../core/loss/judge.ts'
import type { Protection } from '../core/loss/loss.schema.ts'
import type { Worker } from '../core/workers/workers.ts'
import { failoverSettingsRecord } from '../model/members/failover.kind.ts'
import type { Problem } from '../monitoring/alerts/problems.rules.ts'
import { mixedDiskProblems } from './mixed-disks.rules.ts'
import type { ProtectionsPort } from './protection.port.ts'
import { kindsOf, lossesOf, lossesOfLeaving, protectionsOf } from './protection.rules.ts'
import { apply, concernedBy, emptyWorld, vmWith, WORLD_KINDS, type World } from './world.rules.ts'

const PUBLISH_EVERY_MS = 250

export interface ProtectionService extends Judge, ProtectionsPort, Service {
  /** The losses that tasks have caused unasked, until the protection is back or the service restarts; and mixed disks. */
  problems(): Problem[]
  readonly world: World
}

/** Follows the records on which protections depend. With `isStrict`, a loss that was not accepted fails its task. */
export function createProtectionService(core: Core, { isStrict }: { isStrict: boolean }): ProtectionService {
  const workers = core.workers.group()
  const world = emptyWorld()
  const shown = new Map<string, Protection[]>()
  const stale = new Set<string>()
  const unpublished = new Set<string>()
  const overlooked = new Map<string, Problem & { lost: string }>()
  let wereMixed = new Set<string>()
  /** Undefined until all records were read. */
  let publishing: Worker | undefined

  const markStale = (ids: Iterable<string>) => {
    for (const id of ids) stale.add(id)
    if (stale.size > 0) publishing?.wake()
  }
  const note = (change: Change) => {
    const concerned = publishing === undefined ? [] : concernedBy(world, change)
    apply(world, change)
    markStale(concerned)
  }
  const refresh = () => {
    if (stale.size === 0) return
    const vms = [...stale].flatMap(id => world.vms.get(id) ?? [])
    const found = protectionsOf(world, vms)
    for (const id of stale) {
      const protections = found.get(id)
      const kinds = protections && kindsOf(protections)
      if (shown.has(id) && String(shown.get(id)) !== String(kinds)) unpublished.add(id)
      if (kinds === undefined) shown.delete(id)
      else shown.set(id, kinds)
    }
    stale.clear()
  }
  /** A change of a job or a group changes what VMs show, and their own events do not tell. */
  const publish = () => {
    refresh()
    for (const id of unpublished) {
      const vm = world.vms.get(id)
      if (vm?.phase === 'ready' && core.owns(vm)) core.events.resource('vms', id, 'updated')
    }
    unpublished.clear()
  }
  const of = (vmId: string) => {
    refresh()
    return shown.get(vmId) ?? []
  }

  return {
    world,
    of,
    lossesOfLeaving: hostId => lossesOfLeaving(world, hostId),
    lossesOf: changes => lossesOf(world, changes),
    committed: changes => changes.forEach(note),

    protectedVmOf({ kind, id }) {
      const vm = kind === 'volumes' ? vmWith(world, id) : world.vms.get(id)
      return vm?.config.protected ? vm.name : undefined
    },

    namedBy(collection, body) {
      const ofKinds = kindsNamed(collection).flatMap(({ protects = 'nothing' }) =>
        protects === 'nothing' ? [] : protects,
      )
      return Object(body).restartElsewhere === false ? [...ofKinds, 'failover'] : ofKinds
    },

    overlooked(task, losses) {
      const lost = losses.map(({ message }) => message).join(' ')
      if (isStrict) throw new Error(`"${task}" has not called checkLoss for this: ${lost}`)
      core.log.error({ task, losses }, 'a task has ended protections that its request did not accept')
      for (const { kind, resource } of losses) {
        const subject = `${resource.id} lost ${kind}`
        overlooked.set(subject, {
          kind: 'vm',
          subject,
          severity: 'warning',
          title: `${resource.name} has lost a protection`,
          message: `The task "${task}" has ended its protection "${kind}", which the request had not accepted. Check its settings.`,
          resource,
          page: resource.kind === 'vms' ? `/vms/${resource.id}` : '/pools',
          lost: kind,
        })
      }
    },

    problems() {
      for (const [subject, { resource, lost }] of overlooked) {
        const exists = world.vms.has(resource.id) || world.volumes.has(resource.id)
        if (!exists || of(resource.id).some(kind => kind === lost)) overlooked.delete(subject)
      }
      const own = [...world.vms.values()].filter(vm => vm.phase === 'ready' && core.owns(vm))
      // The disks of a VM move one after the other.
      const mixed = own.flatMap(vm =>
        core.tasks.isLocked(vm.id) && !wereMixed.has(vm.id) ? [] : mixedDiskProblems(world, vm),
      )
      wereMixed = new Set(mixed.map(({ resource }) => resource.id))
      return [...Array.from(overlooked.values(), ({ lost: _, ...problem }) => problem), ...mixed]
    },

    async start() {
      const options = { signal: workers.signal, log: core.log }
      for (const kind of Object.values<Kind>(WORLD_KINDS))
        await followKind(core.store, kind, (id, record) => note({ kind, id, record }), options)
      await openSingleton(core.store, failoverSettingsRecord).follow(settings => {
        world.hasFailover = settings?.value.enabled === true
        markStale(world.vms.keys())
      }, options)
      const title = 'Reporting changed protections of VMs'
      publishing = workers.add('protections', { title, pauseMs: PUBLISH_EVERY_MS, run: publish })
      markStale(world.vms.keys())
    },
    close: () => workers.close(),
  }
}
