import type { Readable } from 'node:stream'
import { notFound } from '../../core/api/errors.ts'
import type { Core, Requestor, Service, SupportData } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { HostPort } from '../overview/host.port.ts'
import { requireHost } from '../overview/host.rules.ts'
import type { StoredBundle, SupportDriver } from './support.driver.ts'
import { bundlePlan } from './support.plan.ts'
import type { SupportBundle } from './support.schema.ts'

const KEEP_MS = 24 * 3_600_000
const CLEANUP_EVERY_MS = 10 * 60_000

/** An archive that is being downloaded. */
export interface BundleContent {
  content: Readable
  sizeBytes: number
  name: string
}

export interface SupportService extends Service {
  /** Newest first. Throws `not_found` for an unknown host. */
  list(hostId: string): Promise<SupportBundle[]>
  /** Throws `not_found`, `locked` while another task uses the host. */
  create(hostId: string, requestor: Requestor): Promise<{ task: Task; bundleId: string }>
  /** Opens the archive and keeps it. Throws `not_found`. */
  open(hostId: string, bundleId: string): Promise<BundleContent>
  /** The same, but the archive is deleted when it was read completely. */
  fetch(hostId: string, bundleId: string): Promise<BundleContent>
  remove(hostId: string, bundleId: string): Promise<void>
}

export function createSupportService(
  core: Pick<Core, 'clock' | 'tasks' | 'workers' | 'events' | 'log'>,
  driver: SupportDriver,
  hosts: HostPort,
  supportData: () => SupportData,
  { keepMs = KEEP_MS, now = Date.now } = {},
): SupportService {
  const workers = core.workers.group()
  const bundlesOf = async (hostId: string): Promise<StoredBundle[]> =>
    (await driver.list()).filter(bundle => bundle.hostId === hostId && now() - bundle.createdAt < keepMs)

  const require = async (hostId: string, bundleId: string) => {
    requireHost(hosts, hostId)
    const found = (await bundlesOf(hostId)).find(bundle => bundle.id === bundleId)
    if (found === undefined) throw notFound('support bundle', bundleId)
    return found
  }
  const open = async (hostId: string, bundleId: string): Promise<BundleContent> => {
    const { sizeBytes, createdAt } = await require(hostId, bundleId)
    const content = await driver.open(hostId, bundleId)
    if (content === undefined) throw notFound('support bundle', bundleId)
    const stamp = new Date(createdAt).toISOString().slice(0, 16).replace(/[:T-]/g, '')
    return { content, sizeBytes, name: `limiquantix-support-${hosts.hostName(hostId)}-${stamp}.tar.gz` }
  }
  const removeOld = async () => {
    const old = (await driver.list()).filter(bundle => core.clock.trusted(now()) - bundle.createdAt >= keepMs)
    for (const bundle of old) await driver.remove(bundle.hostId, bundle.id)
  }

  return {
    async start() {
      await driver.cleanUp()
      await removeOld()
      workers.add('support-bundles', {
        title: 'Deleting old support bundles',
        everyMs: CLEANUP_EVERY_MS,
        run: removeOld,
      })
    },
    close: workers.close,

    async list(hostId) {
      requireHost(hosts, hostId)
      const bundles = (await bundlesOf(hostId)).sort((a, b) => b.createdAt - a.createdAt)
      return bundles.map(({ id, createdAt: since, sizeBytes }) => {
        const at = (ms: number) => new Date(ms).toISOString()
        return { id, sizeBytes, createdAt: at(since), expiresAt: at(since + keepMs) }
      })
    },

    async create(hostId, requestor) {
      requireHost(hosts, hostId)
      const bundleId = newId()
      const name = hosts.hostName(hostId)
      const spec = {
        kind: 'host.support-bundle',
        title: `Support bundle of ${name}`,
        targets: [{ kind: 'hosts' as const, id: hostId, name }],
        requestor: requestor.name,
        cancellable: true,
      }
      const task = await core.tasks.start(spec, async context => {
        const plan = bundlePlan(supportData())
        const draft = await driver.begin(hostId, bundleId)
        try {
          for (const [index, item] of plan.entries()) {
            context.signal.throwIfAborted()
            context.progress(index, plan.length + 1)
            if ('source' in item) {
              await draft.collect(item.file, item.source, context.signal)
              continue
            }
            // A failure does not affect the rest: the file contains the reason.
            const content = await Promise.resolve()
              .then(() => item.read(hostId))
              .catch((error: unknown) => {
                context.log(`${item.name}: not collected`)
                return { notCollected: error instanceof Error ? error.message : String(error) }
              })
            await draft.text(item.file, `${JSON.stringify(content, undefined, 2)}\n`)
          }
          context.progress(plan.length, plan.length + 1)
          await draft.finish(context.signal)
        } finally {
          await draft.discard()
        }
        core.events.resource('hosts', hostId, 'updated')
      })
      return { task, bundleId }
    },

    open,

    async fetch(hostId, bundleId) {
      const bundle = await open(hostId, bundleId)
      bundle.content.once('end', () => {
        driver.remove(hostId, bundleId).then(
          () => core.events.resource('hosts', hostId, 'updated'),
          error => core.log.warn({ err: error }, 'a downloaded support bundle could not be deleted'),
        )
      })
      return bundle
    },

    async remove(hostId, bundleId) {
      await require(hostId, bundleId)
      await driver.remove(hostId, bundleId)
      core.events.resource('hosts', hostId, 'updated')
    },
  }
}
