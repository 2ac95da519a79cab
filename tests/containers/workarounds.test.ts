import { gunzipSync } from 'node:zlib'
import { expect, it } from 'vitest'
import { taskDone } from '../lib/tasks.ts'
import { hostPath } from '../system/changes.ts'
import { type StageContext, TASK_MS } from '../system/context.ts'
import { workaroundRequests } from '../system/workarounds.ts'
import { onContainer } from './lab/suite.ts'

/** Kernel arguments need firmware: see ../system/workarounds.test.ts. */
function stage(context: StageContext): void {
  const { tune, setKernel, kernel, changeIs, decide, reboot, rebootBy } = workaroundRequests(context)
  const gso = () => context.run('ethtool -k eth0 | sed -n "s/^generic-segmentation-offload: //p"')
  const modprobeSettings = () => context.run('find /run/modprobe.d -type f -exec cat {} +')

  it('an offload gets its default back when the service restarts before the confirmation', async () => {
    expect(await tune({ name: 'eth0', gso: false })).toMatchObject({ status: 202 })
    await changeIs('waiting')
    expect(await gso()).toBe('off')
    await context.run('systemctl restart limiquantixd', TASK_MS)
    await changeIs('reverted')
    expect(await gso()).toBe('on')
  })

  it("module options are checked against the image's modules", async () => {
    expect((await setKernel({ moduleOptions: ['e1000e.intmode=1'] })).body.message).toMatch(/It has .*IntMode/)
    expect((await setKernel({ blockedModules: ['nouveau'] })).body.message).toBe('There is no loadable module nouveau.')
  })

  it('module settings last for one boot, and reverting them reboots the host', async () => {
    await tune({ name: 'eth0', gso: false })
    await decide('confirm')
    await setKernel({ moduleOptions: ['e1000e.IntMode=1,1'], blockedModules: ['mei-me'] })
    await reboot()
    expect(await modprobeSettings()).toBe('options e1000e IntMode=1,1\nblacklist mei_me')
    expect(await context.run('systemctl is-active limiquantix-kernel-trial.timer')).toBe('active')

    await rebootBy(() => decide('revert'))
    await changeIs('reverted')
    expect(await modprobeSettings()).toBe('')
    expect(await kernel()).toMatchObject({ config: { moduleOptions: [] }, state: { nextBoot: null, pending: null } })
    expect(await gso()).toBe('off')
  }, 900_000)

  it('the time limit for a boot without the service reboots the host, but only during a trial', async () => {
    const expire = 'systemctl start limiquantix-kernel-trial.service'
    expect(await context.run(`${expire} && systemctl list-jobs`)).not.toContain('reboot')
    await rebootBy(() => context.machine.sh(`touch /run/limiquantix/kernel/trial && ${expire} --no-block`))
  }, 900_000)

  it("the support bundle has crash records and QEMU's logs", async () => {
    await context.run(`
      mkdir -p /var/lib/systemd/pstore/1/001 && echo 'Kernel panic' >/var/lib/systemd/pstore/1/001/dmesg.txt
      echo 'KVM: entry failed' >'/var/log/libvirt/qemu/web 1.log'`)
    const bundles = `${await hostPath(context)}/support-bundles`
    const accepted = await context.api.post<{ taskId: string; resourceId: string }>(bundles)
    await taskDone(context.api, accepted, TASK_MS)
    const { bytes } = await context.api.call('GET', `${bundles}/${accepted.resourceId}/content`)
    expect(
      gunzipSync(bytes)
        .toString()
        .match(/(?<= <==\n).*/g),
    ).toEqual(expect.arrayContaining(['Kernel panic', 'KVM: entry failed']))
  })
}

onContainer({ title: 'hardware workarounds', name: 'workarounds', stages: [stage] })
