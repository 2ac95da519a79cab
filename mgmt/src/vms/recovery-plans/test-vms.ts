import { together } from '../../core/lib/together.ts'
import type { Screenshots } from '../../system/files/screenshots.ts'
import { type Contents, parseContents } from '../backup/contents.ts'
import { requireMemoryForTest } from '../backup/restore/boot-test.ts'
import { defineNewVm, type NewVm, withNewNics } from '../backup/restore/new-vm.ts'
import { withoutAddresses } from '../devices/device-config.ts'
import type { IncomingVmPort } from '../incoming/incoming.port.ts'
import type { StoredStandby } from '../standby/standby.kind.ts'
import { sameName } from '../standby/standby.rules.ts'
import type { StandbyService } from '../standby/standby.service.ts'
import { planFailover } from '../standby/start.ts'
import { failoverWith } from './host-steps.ts'
import { mappedNetworks } from './members.ts'
import { HOST } from './operations.ts'
import { type PlanContext, succeeded, withinCluster } from './plan.context.ts'
import type { RecoveryNetworkMapping } from './plan.schema.ts'

type Test = { runId: string; networkMappings: readonly RecoveryNetworkMapping[] }

/** The test VMs of plans on this host: those of standby VMs, with network adapters. */
export function serveTestVms(
  context: PlanContext,
  standbys: StandbyService,
  bridges: IncomingVmPort['testNetworks'],
  screenshots: Screenshots,
): void {
  const { sites, records, driver, tools } = context
  const running = new Set<{ runId: string; end: AbortController; ended: Promise<unknown> }>()
  /** Guests that start together have not used their memory yet. */
  let startingMiB = 0

  /**
   * The guest finds its adapters with their MAC and PCI addresses. Only those on a test network are in the record, so
   * nothing can connect the others to the network that their temporary bridge stands in for.
   */
  const define = async (standby: StoredStandby, { runId, networkMappings }: Test, plan: NewVm, contents: Contents) => {
    const mapped = await mappedNetworks(context, standby, networkMappings)
    const { config, layout } = withNewNics(contents.config, contents.layout)
    const adapters = config.nics.flatMap(nic => {
      const isItsNetwork = ({ from }: { from: string }) =>
        sameName(from, contents.networks[nic.networkId] ?? nic.networkId)
      const testNetworkId = networkMappings.find(isItsNetwork)?.testNetworkId
      const networkId = testNetworkId ?? mapped.find(isItsNetwork)?.networkId
      return networkId ? { nic: { ...withoutAddresses(nic), networkId }, isRecorded: Boolean(testNetworkId) } : []
    })
    const recorded = adapters.flatMap(({ nic, isRecorded }) => (isRecorded ? nic : []))
    for (const { mac } of recorded) context.checks.mac(mac, [])
    const vm = await records.update(plan.record.id, before => ({ config: { ...before.config, nics: recorded } }))
    const disks = plan.disks.map(({ disk }) => disk)
    const spec = await tools.specOf({ ...vm, config: { ...vm.config, disks, nics: adapters.map(({ nic }) => nic) } })
    const nics = spec.nics.map(async (nic, at) => {
      const adapter = adapters[at]
      if (adapter?.isRecorded) return nic
      const { isFiltered: _, mtu: _mtu, ...plain } = nic
      return { ...plain, ...(await bridges.attach(runId, vm.id, adapter?.nic.networkId ?? '')) }
    })
    await defineNewVm(context, { ...plan, layout }, { ...spec, nics: await together(nics) })
  }

  sites.handle(
    HOST.startTest,
    withinCluster(async ({ standbyId, minutes, requestor, ...test }, signal) => {
      const standby = await standbys.resources.store.require(standbyId)
      // A test must not pass for a VM that could not fail over.
      if (standby.config.replication?.siteId !== null)
        await planFailover(context, standby, failoverWith(test.networkMappings), { isMember: false })
      const { config, hasAgent } = parseContents((await context.standbys.requireHeld(standby)).contents)
      signal.throwIfAborted()
      await requireMemoryForTest(context, startingMiB + config.memoryMiB)
      startingMiB += config.memoryMiB
      const started = Promise.withResolvers<{ vmId: string; stateTime: string }>()
      const end = new AbortController()
      const ofPlan = { end: end.signal, onStarted: started.resolve, define: define.bind(undefined, standby, test) }
      const run = async () => {
        const { task, vmId } = await standbys.startTest(standbyId, { minutes, ofPlan }, { name: requestor })
        await succeeded(context, task).finally(() => bridges.detach(vmId))
      }
      const entry = { runId: test.runId, end, ended: run().catch(started.reject) }
      running.add(entry)
      void entry.ended.then(() => running.delete(entry))
      try {
        return { ...(await started.promise), hasAgent, isLossless: false }
      } finally {
        startingMiB -= config.memoryMiB
      }
    }),
  )

  sites.handle(
    HOST.endTests,
    withinCluster(async ({ runId }) => {
      const tests = [...running].filter(each => each.runId === runId)
      for (const { end } of tests) end.abort()
      await together(tests.map(({ ended }) => ended))
      return {}
    }),
  )

  sites.handle(
    HOST.saveScreenshot,
    withinCluster(async ({ runId, standbyId, vmId }) => {
      await screenshots.save(runId, standbyId, await driver.screenshot(vmId))
      return {}
    }),
  )

  sites.handle(
    HOST.forgetScreenshots,
    withinCluster(async ({ runId }) => {
      await screenshots.forget(runId)
      return {}
    }),
  )
}
