import { mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { parse } from 'yaml'
import type { StoredCloudInit } from '../../model/guest/cloud-init.schema.ts'
import { exec } from '../../system/exec.ts'
import { unpacked } from '../../testing/debian-tools.ts'
import { CLOUD_INIT } from '../../testing/domain-spec.ts'
import { seedFiles } from './seed.rules.ts'

/** The boot hook, in Python, on the files that cloud-init keeps. tests/containers/real-guest.test.ts runs it in a guest. */

const MODULES = ['write_files', 'users_groups', 'ssh', 'set_passwords', 'runcmd', 'set_hostname', 'scripts_user']
let env: Record<string, string>
beforeAll(async () => {
  env = { PYTHONPATH: join(await unpacked('cloud-init.sh'), 'usr/lib/python3/dist-packages') }
}, 360_000)

async function guest() {
  const root = await mkdtemp(join(tmpdir(), 'lqx-cloud-'))
  let day = 0
  /** Returns the modules that would run, their config, and the scripts. Earlier versions had no hook. */
  const boot = async (own: object, { script = '', hasHook = true, ...settings }: Boot = {}) => {
    const changedAt = new Date(Date.UTC(2027, 0, ++day)).toISOString()
    const seed = seedFiles('vm', { nics: [] }, { ...CLOUD_INIT, userData: '', changedAt, ...settings })
    const here = join(root, 'instances', parse(seed['meta-data'] ?? '')['instance-id'])
    for (const folder of ['sem', 'scripts']) await mkdir(join(here, folder), { recursive: true })
    await rm(join(root, 'instance'), { force: true })
    await symlink(here, join(root, 'instance'))
    const form = parse(seed['user-data'] ?? '')
    const lists = Object.entries(own).map(([key, value]) => [
      key,
      Array.isArray(form[key]) ? [...value, ...form[key]] : value,
    ])
    await writeFile(join(here, 'cloud-config.txt'), JSON.stringify({ ...form, ...Object.fromEntries(lists) }))
    if (script) await writeFile(join(here, 'scripts/part-001'), script)
    const input = /<<'END'\n(.*)END\n$/s.exec(seed['vendor-data'] ?? '')?.[1]?.replace('/var/lib/cloud', root) ?? ''
    if (hasHook) await exec('/usr/bin/python3', ['-', 'at-boot'], { input, env, timeoutMs: 60_000 })
    const marks = await readdir(join(here, 'sem'))
    const modules = MODULES.filter(name => !marks.includes(`config_${name}`) && name !== 'scripts_user')
    for (const name of MODULES) await writeFile(join(here, 'sem', `config_${name}`), '')
    const config = parse(await readFile(join(here, 'cloud-config.txt'), 'utf8'))
    return { modules, config, scripts: await readdir(join(here, 'scripts')) }
  }
  return { boot, [Symbol.asyncDispose]: () => rm(root, { recursive: true }) }
}
type Boot = Partial<StoredCloudInit> & { script?: string; hasHook?: boolean }

const [MOTD, ISSUE] = [{ path: '/etc/motd' }, { path: '/etc/issue' }]
const OWN = { write_files: [MOTD], runcmd: ['cd /srv', 'date'], password: 'first' }

test.each([true, false])('an edit repeats only what it changes (set up with the hook: %s)', async hasHook => {
  await using t = await guest()
  const first = await t.boot(OWN, { hasHook, script: 'one' })
  expect([first.modules.length, first.scripts]).toEqual([MODULES.length - 1, ['part-001']])
  expect(await t.boot(OWN, { script: 'one', hostName: 'renamed' })).toMatchObject({
    modules: ['set_hostname'],
    scripts: [],
  })
  const same = { script: 'one', hostName: 'renamed' }
  const more = { ...OWN, write_files: [MOTD, ISSUE], ssh_pwauth: false }
  const { modules, config, scripts } = await t.boot(more, same)
  expect([modules, config.write_files, config.password, scripts]).toEqual([
    ['write_files', 'set_passwords'],
    [ISSUE],
    undefined,
    [],
  ])
  const last = await t.boot({ ...more, runcmd: ['cd /srv', 'id'], users: ['eve'] }, { ...same, script: 'two' })
  expect(last).toMatchObject({ modules: ['users_groups', 'runcmd'], scripts: ['part-001'], config: { users: ['eve'] } })
  expect(last.config.runcmd.slice(0, 2)).toEqual(['cd /srv', 'id'])
})

test("the guest agent is installed without the user's commands, and everything is repeated on request", async () => {
  await using t = await guest()
  await t.boot(OWN, { guestAgent: false })
  expect((await t.boot(OWN, { guestAgent: true })).config.runcmd).toEqual([expect.stringContaining('qemu-guest-agent')])
  const repeated = await t.boot(OWN, { repeatedAt: '2027-01-03T00:00:00.000Z' })
  expect([repeated.modules.length, repeated.config.password]).toEqual([MODULES.length - 1, 'first'])
})
