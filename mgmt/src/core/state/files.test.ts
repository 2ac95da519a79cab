import { cpSync, globSync, mkdtempSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { readStartFailure, showStartFailure } from '../../menu/start-failure.ts'
import { accessTo, type SimulatedHost, simulatedHost } from '../../testing/simulated-hosts.ts'
import { openHostKeyring } from '../secrets/host-keyring.ts'
import { blockingFiles, damagedFiles, discardFiles } from './files.ts'

/** bravo is a member with a VM. Each test starts it from a copy of its files, one of which is damaged. */

const FULL = process.env.FULL === '1'
const SOON = { timeout: 60_000, interval: 100 }
const FILES = [
  ...['clock.json', 'host.db', 'metrics.db', 'secrets.key', 'state.db', 'tls/server.pem'],
  ...['ca.key', 'ca.pem', 'cert.pem', 'copy-1.db', 'key.pem', 'membership.json'].map(name => `cluster/${name}`),
]
const DAMAGE = {
  overwritten: (path: string) => writeFileSync(path, Buffer.alloc(statSync(path).size, 0xa5)),
  ...(FULL && {
    truncated: (path: string) => truncateSync(path, Math.floor(statSync(path).size / 2)),
  }),
}

const root = mkdtempSync(join(tmpdir(), 'lqx-state-'))
const [directory, saved] = [join(root, 'bravo'), join(root, 'saved')]
const dirs = { stateDir: join(directory, 'state'), runDir: join(directory, 'run') }
let alpha: SimulatedHost
let port = 0

const start = () => simulatedHost('bravo', { directory, ...(port && { port }) })
const restore = () => {
  rmSync(directory, { recursive: true })
  cpSync(saved, directory, { recursive: true })
}
const expectAlert = ({ deps }: SimulatedHost, words: string) =>
  vi.waitFor(
    () =>
      expect(
        deps.features.alerts.service
          .list()
          .map(({ title }) => title)
          .join(),
      ).toContain(words),
    SOON,
  )

beforeAll(async () => {
  alpha = await simulatedHost('alpha')
  const bravo = await start()
  await bravo.run('POST', '/vms', { name: 'web', memoryMiB: 512 })
  expect(await alpha.run('POST', '/cluster/members', accessTo(bravo))).toMatchObject({ error: null })
  port = bravo.deps.config.listen.port
  await bravo.close()
  // A host creates this key for its first secret.
  await (await openHostKeyring(join(dirs.stateDir, 'secrets.key'))).active()
  cpSync(directory, saved, { recursive: true })
}, 200_000)
afterAll(async () => {
  await alpha.close()
  rmSync(root, { recursive: true })
})

it('covers every file of a member', () => {
  // Only a simulated host keeps the files of serf here, and it writes them at each start.
  const all = globSync('**', { cwd: dirs.stateDir, exclude: ['serf/**'] })
  expect(all.filter(name => statSync(join(dirs.stateDir, name)).isFile()).sort()).toEqual(FILES.toSorted())
})

const cases = Object.entries(DAMAGE).flatMap(([how, damage]) => FILES.map(name => ({ name, how, damage })))
it.for(cases)(
  'raises an alert, or says on the console what to do: $name is $how',
  { timeout: 200_000 },
  async ({ name, damage }) => {
    restore()
    damage(join(dirs.stateDir, name))
    let reported = name.replace('cluster/', '')
    const bravo = await start().catch(async error => {
      await showStartFailure(dirs, '1', error)
      expect(await readStartFailure(dirs.runDir)).toContain(`damaged: ${name}`)
      discardFiles(dirs.stateDir, blockingFiles(dirs.stateDir))
      reported = 'membership.json'
      return await start()
    })
    onTestFinished(bravo.close)
    // The cluster still has the alerts of earlier cases.
    expect(damagedFiles(dirs.stateDir)).toMatchObject([{ name: expect.stringContaining(reported) }])
    await expectAlert(bravo, reported)
    expect(bravo.deps.features.vms.service.list()).toMatchObject([{ name: 'web' }])
  },
)

it('deletes nothing at a start with a clock that is 400 days ahead', { timeout: 200_000 }, async () => {
  const boot = () => simulatedHost('charlie', { directory: join(root, 'charlie') })
  const history = ({ deps }: SimulatedHost) =>
    ['audit', 'task', 'link'].map(table => deps.hostDb.prepare(`SELECT * FROM ${table} ORDER BY id`).get())
  const before = await boot()
  await before.run('POST', '/vms', { name: 'db', memoryMiB: 512 })
  const oldest = history(before)
  expect(oldest).not.toContain(undefined)
  await before.close()

  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 400 * 86_400_000, shouldAdvanceTime: true })
  onTestFinished(() => void vi.useRealTimers())
  const after = await boot()
  onTestFinished(after.close)
  await expectAlert(after, 'has jumped 400 days ahead')
  expect(history(after)).toEqual(oldest)
})
