import { ApiError } from '../../core/api/errors.ts'
import { createResourceService, type ResourceService } from '../../core/kinds/resource.service.ts'
import { changedMeanwhile } from '../../core/kinds/transaction.ts'
import { newId } from '../../core/lib/id.ts'
import type { Inventory } from '../inventory.schema.ts'
import { whyNotFlat } from '../sources/flat-disk.rules.ts'
import { whyNot } from './actions.rules.ts'
import { openSubject, type WaveContext } from './job.ts'
import type { Scheduler } from './scheduler.ts'
import { discardCopy } from './volumes.ts'
import { type Member, type Wave, type WaveConfig, waveKind } from './wave.kind.ts'
import { findVm, isSameVm } from './wave.rules.ts'
import type { ImportWave, ImportWaveConfig } from './wave.schema.ts'
import type { WaveViews } from './wave.view.ts'

const INVENTORY_MS = 120_000

export interface WaveService extends ResourceService<WaveConfig, Wave, ImportWave, ImportWaveConfig> {
  /** Deletes its copies too. VMs that have been cut over stay, and so do all sources. */
  remove(id: string): Promise<void>
  screenshot(id: string, vm: string): Promise<Buffer>
}

const invalid = (message: string) => new ApiError('invalid_request', message, { details: { field: 'vms' } })

function newMember({ vms, datastores }: Inventory, listedAs: string): Member {
  const { ref, name, instanceUuid, hostRef, disks } = findVm(vms, listedAs, 'VMware')
  const typeOf = (datastoreRef: string) => datastores.find(each => each.ref === datastoreRef)?.type ?? null
  const hasFlatFiles = disks.every(
    disk => whyNotFlat({ ...disk, hasParent: false }, typeOf(disk.datastoreRef)) === undefined,
  )
  const sizeBytes = disks.reduce((sum, disk) => sum + disk.sizeBytes, 0)
  return { id: newId(), listedAs, ref, name, instanceUuid, hostRef, sizeBytes, hasFlatFiles }
}

/** Which VMs a wave has. */
export function createWaveService(context: WaveContext, { inTurn }: Scheduler, views: WaveViews): WaveService {
  const { core, states, sources, screenshots } = context

  const check = async (id: string, { vms, renames, diskBuses, vmwareSourceId }: WaveConfig) => {
    for (const { vm } of [...renames, ...(diskBuses ?? [])]) findVm(vms, vm, 'the wave')
    const others: Wave[] = (await store.list()).filter(
      wave => wave.id !== id && wave.config.vmwareSourceId === vmwareSourceId,
    )
    for (const [index, { ref, name }] of vms.entries()) {
      if (vms.findIndex(each => each.ref === ref) < index) throw invalid(`"${name}" is listed twice.`)
      const other = others.find(({ config }) => config.vms.some(each => each.ref === ref))
      if (other !== undefined) throw invalid(`"${name}" is already in the wave ${other.name}. Remove it there first.`)
    }
    return undefined
  }
  const resources: ResourceService<WaveConfig, Wave, ImportWave> = createResourceService(core, waveKind, {
    check: next => check(next.id, next.config),
    view: waves => Promise.all(waves.map(views.wave)),
  })
  const { store } = resources

  /** Asks VMware only about VMs that are new to the wave. */
  const resolve = async (sourceId: string, listed: readonly string[], known: readonly Member[]) => {
    let inventory: Inventory | undefined
    const members: Member[] = []
    for (const listedAs of listed) {
      let member = known.find(each => each.listedAs === listedAs || each.ref === listedAs)
      if (member === undefined) {
        inventory ??= await (await sources.connection(sourceId)).inventory(AbortSignal.timeout(INVENTORY_MS))
        const found = newMember(inventory, listedAs)
        member = known.find(each => each.ref === found.ref && isSameVm(each, found)) ?? found
      }
      members.push({ ...member, listedAs })
    }
    return members
  }

  const release = async (wave: Wave, members: readonly Member[]) => {
    for (const { member, vm } of await views.members(wave, members)) {
      const reason = whyNot('remove', vm)
      if (reason !== undefined) {
        const advice = vm.action === null ? 'Cut it over, or return it to VMware.' : 'Wait for that, or cancel it.'
        throw new ApiError('illegal_state', `"${vm.name}" ${reason}. ${advice}`)
      }
      if ((await states.get(wave, member)).needsCleanUp)
        throw new ApiError(
          'illegal_state',
          `A snapshot or export of "${vm.name}" is still being removed in VMware. Try again later.`,
        )
    }
    for (const member of members) {
      if ((await states.get(wave, member)).copy !== null)
        await discardCopy(await openSubject(context, wave, member, core.workers.signal))
      await states.forget(wave, member)
    }
  }

  return {
    ...resources,
    async create(body, hostId) {
      return await resources.create({ ...body, vms: await resolve(body.vmwareSourceId, body.vms, []) }, hostId)
    },

    async update(before, { vms: listed, ...body }) {
      const { config } = before
      const vms = listed === undefined ? config.vms : await resolve(config.vmwareSourceId, listed, config.vms)
      const stays = ({ id }: Member) => vms.some(each => each.id === id)
      const isKept = ({ vm }: { vm: string }) => stays(findVm(config.vms, vm, 'the wave'))
      const renames = body.renames ?? config.renames.filter(isKept)
      const diskBuses = body.diskBuses ?? config.diskBuses?.filter(isKept)
      return await inTurn(before.id, async () => {
        // A request that is refused must not have deleted a copy.
        if ((await store.require(before.id)).revision !== before.revision) throw changedMeanwhile()
        await check(before.id, { ...config, vms, renames, diskBuses })
        const renamed = await resources.update(before, { name: body.name })
        await release(
          renamed,
          config.vms.filter(member => !stays(member)),
        )
        return await resources.update(renamed, { ...body, vms, renames, diskBuses })
      })
    },

    remove: id =>
      inTurn(id, async () => {
        const wave = await store.require(id)
        await release(wave, wave.config.vms)
        await screenshots.forget(id)
        await store.delete(id)
      }),

    async screenshot(id, vm) {
      const png = await screenshots.read(id, findVm((await store.require(id)).config.vms, vm, 'the wave').id)
      if (png === undefined) throw new ApiError('not_found', 'This VM has no screenshot. Test it first.')
      return png
    },
  }
}
