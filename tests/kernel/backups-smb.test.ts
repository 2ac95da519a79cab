import { globSync } from 'node:fs'
import { afterAll, expect, it } from 'vitest'
import { SMB_USER, SmbServer } from '../lib/smb-server.ts'
import { taskEnd } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { BackupRequests } from '../system/backup-requests.ts'
import type { StageContext } from '../system/context.ts'
import { freePorts, machineDirectory } from '../system/machine.ts'
import { expectDisks, ModelledVm } from '../system/modelled-vm.ts'
import { onKernelHost } from './lab/suite.ts'

const PASSWORD = ' p,ss=w\\ord "ü" %s'
const SLOW_MS = 600_000

function smbStage(context: StageContext): void {
  const backups = new BackupRequests(context)
  context.taskMs = SLOW_MS
  let server: SmbServer
  let port: number
  let vm: ModelledVm
  let first: Awaited<ReturnType<ModelledVm['backUp']>>
  afterAll(() => server?.stop())

  const location = (changes = {}) => ({
    type: 'smb',
    share: `\\\\10.0.2.2:${port}\\VM backups`,
    user: `OFFICE\\${SMB_USER}`,
    password: PASSWORD,
    ...changes,
  })
  const target = () => `/backup-targets/${backups.targetId}`
  const filesIn = (folder: string) => globSync(`${server.share}/*/${folder}`)
  /** The server stops responding as soon as `hasBegun`, and restarts after `outage`. */
  const interrupt = async (hasBegun: () => boolean, outage: () => Promise<unknown>) => {
    await until('it has begun', hasBegun, { deadlineMs: SLOW_MS, everyMs: 5 })
    server.hang()
    await outage()
    await server.stop()
    await server.run()
    await until('it is reconnected', () => context.run(`ls ${backups.repository}/config`), { deadlineMs: SLOW_MS })
  }
  const expectFailure = async ({ taskId }: { taskId: string }) =>
    expect(await taskEnd(context.api, taskId, SLOW_MS)).toMatchObject({ status: 'failed' })
  const expectRestores = async ({ content, ...backup }: typeof first) => {
    const copy = await backups.restore(backup, { name: 'copy' })
    await expectDisks(backups, copy, content)
    await backups.removeVm(copy.id)
  }

  it('names a wrong password and a missing share, and tries each login once', async () => {
    ;[port] = await freePorts()
    server = await SmbServer.start(await machineDirectory('backups-smb-server'), port, PASSWORD)
    await expect(backups.addTarget(location({ password: 'wrong' }))).rejects.toThrow('rejected the login')
    expect(server.rejectedLogins).toBe(1)
    await expect(backups.addTarget(location({ share: `//10.0.2.2:${port}/other` }))).rejects.toThrow('has no share')
  })

  it('takes backups of a running VM, and shows its password nowhere', async () => {
    await backups.addTarget(location())
    vm = await ModelledVm.create(backups, [await backups.localPoolId()], { name: 'source' })
    await vm.scramble()
    await vm.power(true)
    first = await vm.backUp()
    await vm.power(false)
    const places = 'journalctl -o export; cat /proc/mounts /run/systemd/transient/* /run/limiquantix/smb-*'
    expect(await context.run(`{ ${places}; } 2>&1 | grep -acF 'ss=w' || true`)).toBe('0')
    expect(JSON.stringify(await context.api.get(`/api/v1${target()}`))).not.toContain('ss=w')
  })

  it('restores earlier backups after the server has gone during a backup', async () => {
    await vm.scramble()
    const backup = await backups.startBackup(vm.id)
    await interrupt(
      () => filesIn('data/*/*-tmp-*').length > 0,
      () => expectFailure(backup),
    )
    await expectRestores(first)
  })

  it('restores them after it has gone during a prune', async () => {
    const second = await vm.backUp()
    const packs = filesIn('data/*/*').length
    const indexes = filesIn('index/*').join()
    await backups.done(backups.post(`${target()}/actions/delete-backups`, { backupIds: [second.id] }))
    const prune = await backups.post(`${target()}/actions/maintain`)
    const giveUp = async () => {
      await expect.poll(() => context.run('cat /proc/fs/cifs/DebugData')).toContain('DISCONNECTED')
      // restic would keep trying for a quarter of an hour.
      await context.run('kill -KILL $(ps -C restic -o pid=)')
    }
    await interrupt(() => filesIn('index/*').join() !== indexes, giveUp)
    await expectFailure(prune)
    await expectRestores(first)
    await backups.done(backups.post(`${target()}/actions/maintain`))
    expect(filesIn('data/*/*').length).toBeLessThan(packs)
    await backups.restic('check --read-data')
  })

  it('does not repeat a login after its password was changed on the server, and takes the new one', async () => {
    await context.run('systemctl restart limiquantixd', SLOW_MS)
    const before = server.rejectedLogins
    server.setPassword('the new password')
    await server.stop()
    await server.run()
    await expect.poll(() => context.run('grep -c cifs /proc/1/mounts || true')).toBe('0')
    for (const _ of [1, 2, 3]) await expect(backups.backUp(vm.id)).rejects.toThrow('rejected the login')
    // A connection that is left would keep trying.
    await expect.poll(() => context.run('cat /proc/fs/cifs/DebugData')).not.toContain('ConnectionId')
    expect(server.rejectedLogins - before).toBeLessThanOrEqual(4)
    await context.api.change('PATCH', `/api/v1${target()}`, { location: location({ password: 'the new password' }) })
    await vm.backUp()
  })
}

onKernelHost({ title: 'an SMB share as a backup target', name: 'backups-smb', stages: [smbStage] })
