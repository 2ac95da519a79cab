import { together } from '../../core/lib/together.ts'
import type { Screenshots } from '../../system/files/screenshots.ts'
import { parseContents } from '../../vms/backup/contents.rules.ts'
import { mappingsFor } from '../standby/arrival.ts'
import { mappingOf, sameName } from '../standby/standby.rules.ts'
import type { StandbyService } from '../standby/standby.service.ts'
import { notesFor } from './host-steps.ts'
import { mappedNetworks } from './members.ts'
import { HOST } from './operations.ts'
import { type PlanContext, succeeded, withinCluster } from './plan.context.ts'

/** The test VMs of plans on this host: those of standby VMs, with network adapters. */
export function serveTestVms(context: PlanContext, standbys: StandbyService, screenshots: Screenshots): void {
  const { sites, vms } = context
  const running = new Set<{ runId: string; end: AbortController; ended: Promise<unknown> }>()

  sites.handle(
    HOST.startTest,
    withinCluster(async ({ standbyId, minutes, requestor, runId, ...test }, signal) => {
      const standby = await standbys.resources.store.require(standbyId)
      const notes = await notesFor(context, standbyId, test)
      const { held } = await context.ports.replicas.points.choose(standby, test)
      const { hasAgent } = parseContents(held.contents)
      const mapped = await mappedNetworks(context, standby, test.networkMappings, held)
      const mappings = await mappingsFor(context, standby, test)
      const networkFor = (name: string) => {
        // The test shows what the failover would do.
        if (mappingOf(mappings, name)?.networkId === null) return undefined
        const testNetworkId = test.networkMappings.find(({ from }) => sameName(from, name))?.testNetworkId
        const networkId = testNetworkId ?? mapped.find(({ from }) => sameName(from, name))?.networkId
        return networkId ? { networkId, isForTests: Boolean(testNetworkId) } : undefined
      }
      signal.throwIfAborted()
      const started = Promise.withResolvers<{ vmId: string; stateTime: string }>()
      const end = new AbortController()
      const ofPlan = { end: end.signal, key: runId, mappings: test, networkFor, onStarted: started.resolve }
      const run = async () =>
        await succeeded(
          context,
          (await standbys.startTest(standbyId, { minutes, at: test.at, ofPlan }, { name: requestor })).task,
        )
      const entry = { runId, end, ended: run().catch(started.reject) }
      running.add(entry)
      void entry.ended.then(() => running.delete(entry))
      return { ...(await started.promise), hasAgent, isLossless: false, notes }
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
      await screenshots.save(runId, standbyId, await vms.copies.screenshot(vmId))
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
