import { ApiError } from '../../core/api/errors.ts'
import type { Core, Service } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openSingleton } from '../../core/kinds/record-store.ts'
import { compareVersions } from '../../core/lib/version.rules.ts'
import type { Worker } from '../../core/workers/workers.ts'
import type { Ports } from '../../feature.ts'
import type { FeedReader } from './feed.reader.ts'
import { availableUpdate, whyExpired } from './feed.rules.ts'
import { type Release, type UpdateFeed, UpdateFeedSettings } from './feed.schema.ts'

const HOUR_MS = 3_600_000

export interface FeedService extends Service {
  /** The revision is 0 until a user changes the settings. */
  settings(): Promise<{ settings: UpdateFeedSettings; revision: number }>
  /** Throws `etag_mismatch`. */
  change(wanted: UpdateFeedSettings, revision: number): Promise<UpdateFeedSettings>
  get(): Promise<UpdateFeed>
  /** Reads the feed now. A failure is part of the result. */
  check(): Promise<UpdateFeed>
  /** A version in the feed, with the absolute URL of its file. Throws `not_found`. */
  release(version: string): Promise<Release>
}

const settingsRecord = defineRecord({ key: 'settings/feed', schema: UpdateFeedSettings, scope: 'installation' })

export function createFeedService(
  core: Pick<Core, 'store' | 'events' | 'workers' | 'log' | 'hostId'>,
  ports: Pick<Ports, 'updates' | 'cluster'>,
  reader: FeedReader,
  defaultUrl: string | null,
): FeedService {
  const record = openSingleton(core.store, settingsRecord)
  const workers = core.workers.group()
  let checker: Worker | undefined
  const changed = () => core.events.resource('settings', 'update-feed', 'updated')

  const settings: FeedService['settings'] = async () => {
    const entry = await record.get()
    return { settings: entry?.value ?? UpdateFeedSettings.parse({}), revision: entry?.revision ?? 0 }
  }

  const followedUrl = async (): Promise<string | null> => {
    const { enabled, url } = (await settings()).settings
    return enabled ? (url ?? defaultUrl) : null
  }

  const forThisMachine = (releases: readonly Release[] = []) =>
    releases.filter(({ architecture }) => architecture === ports.updates.architecture)

  /** Members report the version of their service, which has a plus sign where that of the image has a dot. */
  const oldestVersion = async (): Promise<string> => {
    const { running } = await ports.updates.get(core.hostId)
    const others = (await ports.cluster.get()).members.filter(({ id, version }) => id !== core.hostId && version !== '')
    return [running, ...others.map(({ version }) => version.replace('+', '.'))].toSorted(compareVersions)[0] ?? running
  }

  const get = async (): Promise<UpdateFeed> => {
    const url = await followedUrl()
    if (url === null)
      return { url, defaultUrl, status: 'off', problem: null, checkedAt: null, issuedAt: null, available: null }
    const { feed, refusal, checkedAt } = await reader.current(url)
    const expired = feed && whyExpired(feed, Date.now())
    const failure = refusal ?? expired
    return {
      url,
      defaultUrl,
      status: failure?.status ?? (checkedAt === null ? 'checking' : 'current'),
      problem: failure?.problem ?? null,
      checkedAt,
      issuedAt: feed?.issuedAt ?? null,
      available: feed === undefined ? null : availableUpdate(forThisMachine(feed.releases), await oldestVersion()),
    }
  }

  return {
    settings,
    get,

    async start() {
      checker = workers.add('update feed', {
        title: 'Checking for new versions',
        everyMs: 6 * HOUR_MS,
        atOnce: true,
        retryMs: 60_000,
        maxRetryMs: HOUR_MS,
        async run({ signal, again }) {
          const url = await followedUrl()
          if (url === null) return
          const { refusal } = await reader.read(url, signal)
          changed()
          // The feed has alerts of its own for this, so it is no failure of the worker.
          if (refusal !== undefined) again(HOUR_MS / 4)
        },
      })
      await record.follow(() => checker?.wake(), { signal: workers.signal, log: core.log })
    },
    close: () => workers.close(),

    async change(wanted, revision) {
      if ((await record.put(wanted, revision)) === undefined)
        throw new ApiError('etag_mismatch', 'These settings were changed by someone else. Reload them and try again.')
      changed()
      return wanted
    },

    async check() {
      await checker?.run()
      return await get()
    },

    async release(version) {
      const url = await followedUrl()
      const feed = url === null ? undefined : (await reader.current(url)).feed
      const release = forThisMachine(feed?.releases).find(each => each.version === version)
      if (url === null || release === undefined)
        throw new ApiError(
          'not_found',
          `The update feed does not list version ${version}. Check for new versions again.`,
        )
      const file = URL.parse(release.file, url)
      if (file === null || !/^https?:$/.test(file.protocol))
        throw new ApiError('not_found', `The update feed has no HTTP or HTTPS URL for version ${version}.`)
      return { ...release, file: file.href }
    },
  }
}
