import { execFileSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { rename, rm, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import type { Appliance } from '../../image/qemu/appliance.ts'
import { FEED_PATH, type FeedServer, feedServer } from '../../mgmt/src/testing/feed-server.ts'
import { sshKeyOf } from '../../mgmt/src/testing/ssh-keys.ts'
import { ApiClient } from '../lib/api.ts'
import { commandsOf } from '../lib/manual.ts'
import { GUESTS } from '../lib/paths.ts'
import { raisePriority } from '../lib/priority.ts'
import { Workstation } from '../lib/workstation.ts'
import { GUEST_MS, HOST_NAME, PASSWORD } from './context.ts'
import { EmulatedMachine } from './emulated-machine.ts'
import { enrolCertificate, useFactoryKeys } from './factory-server.ts'
import { machineDirectory } from './machine.ts'
import { answerMedium, answersFor, installation, installed } from './medium-install.ts'
import { Publisher } from './publisher.ts'

const NAME = 'rehearsal'

describe('a release from a fresh clone', { timeout: 2_400_000 }, () => {
  const user = new Workstation()
  let publisher: Publisher
  let server: FeedServer
  let version: string
  /** What is published, and the directory of the machine. */
  let [dist, dir] = ['', '']
  let machine: EmulatedMachine | undefined
  const fileOf = (name: string) => join(dist, version, name)

  beforeAll(async () => {
    dir = await machineDirectory(NAME)
    dist = join(dir, 'dist')
    publisher = new Publisher(await machineDirectory(`${NAME}-clone`))
    server = await feedServer(() => expect.fail('the release has signed its feed'))
    version = await publisher.prepare()
  }, 600_000)
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await machine?.saveArtifacts()
  })
  afterAll(async () => {
    await machine?.off()
    await server?.[Symbol.asyncDispose]()
    user[Symbol.dispose]()
  })

  it('lacks only what the publisher supplies, and says so in one message', async () => {
    const refusal = await publisher.run('make', 'release').catch(String)
    const contact = readFileSync(join(publisher.clone, 'SECURITY.md'), 'utf8').includes('PUBLISHER:')
    const reasons = ['make keys', ...(contact ? ['SECURITY.md'] : []), 'FEED_URL']
    expect(refusal.match(/^ {2}- .*/gm), refusal).toEqual(reasons.map(text => expect.stringContaining(text)))
    expect(existsSync(join(publisher.clone, 'dist'))).toBe(false)
  })

  it('is built, and records its keys', async () => {
    await publisher.adopt()
    await publisher.run('make', 'release', `FEED_URL=${server.urlAt('10.0.2.2')}`)
    expect(await publisher.run('git', 'status', '--porcelain')).toBe('M image/release/releases.json')
    expect(await publisher.run('git', 'diff')).toContain('"secureBoot"')
    await rename(join(publisher.clone, 'dist'), dist)
    await rm(publisher.clone, { recursive: true })
    server.files.set(FEED_PATH, readFileSync(join(dist, 'limiquantix.lqxfeed')))
  })

  it('has checksums that verify as the manual says', async () => {
    await symlink(fileOf(''), join(user.home, 'downloads'))
    const verified = await user.run(`cd downloads\n${commandsOf('releasing', 'Verify a download')}`)
    for (const name of [`limiquantix-${version}.iso`, `limiquantix-${version}.lqxupdate`, `lqx-${version}.tgz`])
      expect(verified).toContain(`${name}: OK`)
  })

  it('installs from its ISO with Secure Boot', async () => {
    const disk = join(dir, 'disk.qcow2')
    execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', disk, '64G'])
    await useFactoryKeys(dir)
    const medium = { as: 'cd', file: fileOf(`limiquantix-${version}.iso`) } as const
    const extraArgs = await answerMedium(dir, answersFor(PASSWORD, HOST_NAME, 'refuse'))
    await installation(NAME, disk, dir, { medium, extraArgs }, async (appliance: Appliance) => {
      raisePriority(appliance.pid)
      await enrolCertificate(appliance)
      await installed(appliance)
    })
    machine = await EmulatedMachine.boot(NAME, { disk, hasPriority: true })
  })

  it('runs that version, is signed with the published key, and follows its feed', async () => {
    const api = await ApiClient.connect(machine?.url ?? '', machine?.fingerprint)
    await api.login(PASSWORD)
    const host = `/api/v1/hosts/${HOST_NAME}`
    expect(await api.get(`${host}/update`)).toMatchObject({ running: expect.stringMatching(`^${version}\\.\\d+\\.`) })
    const { fingerprint256 } = new X509Certificate(readFileSync(fileOf('secure-boot.crt')))
    const system = { state: 'verified', signedBy: { fingerprint256 } }
    expect(await api.get(`${host}/security`)).toMatchObject({ secureBoot: 'on', system })
    const feed = { url: server.urlAt('10.0.2.2'), status: 'current', available: null }
    expect(await api.post('/api/v1/cluster/update-feed/actions/check')).toMatchObject(feed)
  })

  it('starts the VM of the manual with its lqx', async () => {
    await user.install(fileOf(`lqx-${version}.tgz`))
    expect(await user.run('lqx --version')).toContain(version)
    const login = `lqx login ${machine?.url} --user admin --fingerprint ${machine?.fingerprint}`
    await user.run(`echo '${PASSWORD}' | ${login}; mkdir .ssh`)
    user.write('.ssh/id_ed25519.pub', `${sshKeyOf('ada')}\n`)
    user.write('debian-13.qcow2', readFileSync(GUESTS.disk))
    expect(await user.run(commandsOf('command-line', 'Create a VM'))).toMatch(/^web\trunning\t/)
    const terminal = user.onTerminal('lqx vm console web')
    await terminal.shows('Ctrl+]')
    terminal.type('\r')
    await terminal.shows('lqx> ', GUEST_MS)
  })
})
