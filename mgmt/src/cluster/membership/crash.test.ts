import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { ExecError, exec } from '../../system/exec.ts'
import { clusterTools } from '../../testing/etcd.ts'
import { type HostSettings, type LocalHost, startHost } from '../../testing/local-hosts.ts'
import { freeClusterPorts } from '../../testing/ports.ts'
import type { JoinAdmission } from '../join/join.schema.ts'
import { memberStore } from './member.store.ts'
import { removeRecordsOf } from './removing.ts'

const CHILD = fileURLToPath(new URL('crash.child.ts', import.meta.url))
let directory: string
let alpha: LocalHost

async function settingsOf(name: string): Promise<HostSettings> {
  const own = join(directory, `${name}-${newId()}`)
  await mkdir(own)
  const program = join(await clusterTools(), 'etcd')
  return { id: newId(), name, directory: own, program, ports: await freeClusterPorts() }
}

/** Runs it in a process that is killed at `point`. */
async function lose(settings: HostSettings, action: string, point: string, admission?: JoinAdmission): Promise<void> {
  const ended = await exec(process.execPath, [CHILD, JSON.stringify({ settings, action, point, admission })]).catch(
    (error: ExecError) => error,
  )
  expect(ended instanceof ExecError ? ended.signalName : 'it ended', point).toBe('SIGKILL')
}

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lqx-crash-'))
  alpha = await startHost(await settingsOf('alpha'))
  await alpha.createVm('web')
  await alpha.form()
}, 60_000)
afterAll(async () => {
  await alpha.close()
  await rm(directory, { recursive: true })
})

test.each(['etcd started', 'before the membership', 'after the membership'])(
  'forming, interrupted at "%s", leaves a single host or a member',
  async point => {
    const settings = await settingsOf('delta')
    const before = await startHost(settings)
    await before.createVm('mail')
    await before.close()
    await lose(settings, 'form', point)
    const host = await startHost(settings)
    expect(host.local.current !== undefined).toBe(point === 'after the membership')
    expect(await host.vmNames()).toEqual(['mail'])
    if (host.local.current === undefined) await host.form()
    await host.createVm('db')
    expect(await host.vmNames()).toEqual(['db', 'mail'])
    await host.close()
  },
  60_000,
)

test('joining and leaving, interrupted at any point, leave a single host or a member, and all VMs', async () => {
  const settings = await settingsOf('bravo')
  let bravo = await startHost(settings)
  await bravo.createVm('mail')
  const admission = await alpha.admission()
  for (const point of ['before the copy', 'records copied', 'before the membership', 'after the membership']) {
    await bravo.close()
    await lose(settings, 'enter', point, admission)
    bravo = await startHost(settings)
    const isMember = bravo.local.current !== undefined
    expect(isMember, point).toBe(point === 'after the membership')
    expect(await bravo.vmNames(), point).toEqual(isMember ? ['mail', 'web'] : ['mail'])
  }
  // Each host reads from its own copy.
  await alpha.local.current?.store.synced(AbortSignal.timeout(60_000))
  const states = (await memberStore(alpha.local.store).list()).map(({ state }) => state)
  expect(states).toEqual(['active', 'active'])

  for (const point of ['records at home', 'membership ended']) {
    if (bravo.local.current === undefined) await bravo.enter(admission)
    await bravo.close()
    await lose(settings, 'leave', point)
    bravo = await startHost(settings)
    const isMember = bravo.local.current !== undefined
    expect(isMember, point).toBe(point === 'records at home')
    expect(await bravo.vmNames(), point).toEqual(isMember ? ['mail', 'web'] : ['mail'])
  }
  await bravo.close()
  await removeRecordsOf(alpha.local.store, settings.id)
  expect(await alpha.vmNames()).toEqual(['web'])
}, 120_000)
