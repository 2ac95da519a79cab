import { execFile } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { COLLECTION_FILE } from '../../automation/ansible/package.ts'
import { SUPPORTED_LEVEL } from '../../mgmt/src/core/level/level.rules.ts'
import type { ApiClient } from '../lib/api.ts'
import { Ansible } from '../lib/automation/ansible.ts'
import { Tofu } from '../lib/automation/tofu.ts'
import { accessTo, type Environment, exampleIn } from '../lib/automation/workspace.ts'
import { inRepo } from '../lib/paths.ts'
import { extractRelease, PREVIOUS, releasedFile } from '../lib/releases.ts'
import { PASSWORD, type SimService } from '../lib/service.ts'
import { uploadImage } from '../lib/upload.ts'
import { until } from '../lib/wait.ts'
import { CONFIRM, LONG, SOON } from './checks.ts'
import { startCluster, whenWhole } from './cluster.ts'
import { finished, SSH_KEY } from './site.ts'

const exampleOf = (page: string, name: string) => exampleIn(releasedFile(PREVIOUS, `docs/${page}.md`), name)

/** Builds the provider and the collection of the release, with its own scripts, into `directory`. */
async function buildTools(directory: string): Promise<void> {
  extractRelease(PREVIOUS, ['automation', 'mgmt', 'package.json', 'LICENSE'], directory)
  symlinkSync(inRepo('node_modules'), join(directory, 'node_modules'))
  const script = `
    await (await import('./automation/terraform/package.ts')).writeProviderMirror('mirror')
    await (await import('./automation/ansible/package.ts')).writeCollection('.')`
  await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', script], { cwd: directory })
}

describe(`the configurations and the playbook in the manual of ${PREVIOUS}`, { timeout: LONG }, () => {
  const tools = mkdtempSync(join(tmpdir(), 'lqx-release-'))
  let hosts: SimService[] = []
  let api: ApiClient
  let env: Environment
  let tofu: Tofu
  let ansible: Ansible

  const expectNoChange = async () => {
    expect(await tofu.plan()).toContain('No changes.')
    const playbook = ansible.write('database.yml', exampleOf('ansible', 'database.yml'))
    expect((await ansible.play([playbook, '--check'])).changed).toBe(0)
    expect((await ansible.play([playbook])).changed).toBe(0)
  }

  beforeAll(async () => {
    const { alpha, bravo } = await startCluster(PREVIOUS)
    hosts = [alpha, bravo]
    api = await whenWhole(alpha)
    const source = { type: 'nfs', server: 'nas.example.org', path: '/vms' }
    await finished(api, api.post('/api/v1/pools', { name: 'shared', source }))
    await whenWhole(alpha)
    await buildTools(tools)
    env = await accessTo(api)
    tofu = await Tofu.open({ ...env, TF_VAR_password: PASSWORD }, join(tools, 'mirror'))
    ansible = await Ansible.open(env, readFileSync(join(tools, COLLECTION_FILE)))
    await uploadImage(api, { name: 'debian-13', kind: 'disk', path: tofu.write('disk.raw', Buffer.alloc(2 ** 20, 1)) })
  }, LONG)
  afterAll(async () => {
    for (const workspace of [tofu, ansible]) workspace?.[Symbol.dispose]()
    rmSync(tools, { recursive: true, force: true })
    await Promise.all(hosts.map(host => host.stop()))
  })

  it('are applied with the tools of that release', async () => {
    rmSync(tofu.path('provider.tf.json'))
    mkdirSync(tofu.path('.ssh'))
    tofu.write('.ssh/id_ed25519.pub', `${SSH_KEY}\n`)
    tofu.write('main.tf', exampleOf('terraform', 'main.tf'))
    tofu.write('application.tf', exampleOf('terraform', 'application.tf').replace('"charlie"', '"alpha"'))
    expect(await tofu.apply()).toContain('5 added')
    expect((await ansible.play([ansible.write('database.yml', exampleOf('ansible', 'database.yml'))])).changed).toBe(2)
    await expectNoChange()
  })

  it('plan no change with those tools after the update, and after its confirmation', async () => {
    for (const host of hosts.toReversed()) {
      await host.restart()
      api = await whenWhole(host)
    }
    await expectNoChange()
    const confirmed = await until('the update is confirmed', () => api.post(CONFIRM), SOON)
    expect(confirmed).toMatchObject({ level: { current: SUPPORTED_LEVEL } })
    await expectNoChange()
  })

  it('plan no change with the tools of this version', async () => {
    await tofu.install()
    ansible[Symbol.dispose]()
    ansible = await Ansible.open(env)
    await expectNoChange()
  })
})
