import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Guest } from '../../../mgmt/src/vms/guest/guest.schema.ts'
import type { SnapshotList } from '../../../mgmt/src/vms/snapshots/snapshot.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { GUEST_MS, type StageContext, TASK_MS } from '../context.ts'
import { agentResponds, runInGuest } from '../guest-agent.ts'
import { buildGuest, guestImage } from '../guest-images.ts'

const FIRST = 'first password'
const SECOND = 'another password'

/** The agent runs this before it freezes the file systems, and after it has thawed them. */
const HOOK = `#cloud-config
write_files:
  - path: /root/hook
    permissions: '0755'
    content: |
      #!/bin/sh
      echo $1 >>/root/freezes
  - path: /etc/qemu/qemu-ga.conf
    content: |
      [general]
      fsfreeze-hook=/root/hook
runcmd:
  - systemctl restart qemu-guest-agent
`

const LOGIN = [
  ...['ssh', '-o StrictHostKeyChecking=no', '-o UserKnownHostsFile=/dev/null', '-o LogLevel=ERROR'],
  ...['-o NumberOfPasswordPrompts=1', 'ada@localhost', 'id -un'],
].join(' ')

/** What users ask a guest's agent to do, and what the guest makes of it. */
export function agentActionsStage(context: StageContext): void {
  describe('the agent of a Debian guest', () => {
    let vm: Vm
    const run = (command: string) => runInGuest(context, vm.id, command)
    const ask = (action: string, body: object = {}) =>
      context.api.post<null>(`/api/v1/vms/${vm.id}/guest/actions/${action}`, body)
    const look = () => context.api.get<Guest>(`/api/v1/vms/${vm.id}/guest`)
    /** By SSH, which takes the password from a program. */
    const loginWith = async (password: string) => {
      await run(`printf '#!/bin/sh\\necho "${password}"\\n' >/root/ask; chmod 0700 /root/ask`)
      return await run(`SSH_ASKPASS=/root/ask SSH_ASKPASS_REQUIRE=force ${LOGIN}`)
    }

    beforeAll(async () => {
      await buildGuest('cloud')
      const image = await guestImage(context, { name: 'debian-cloud', kind: 'disk', path: GUESTS.cloud })
      const { id: networkId } = await context.network('nat')
      vm = await context.createVm({
        name: 'asked',
        memoryMiB: 512,
        start: true,
        disks: [{ sizeGiB: 2, imageId: image.id, bus: 'virtio' }],
        nics: [{ networkId, model: 'virtio' }],
        cloudInit: {
          user: 'ada',
          password: FIRST,
          sshKeys: [],
          network: null,
          packages: [],
          guestAgent: true,
          userData: HOOK,
        },
      })
      await agentResponds(context, vm.id)
      const isSetUp = async () => (await run('cat /run/cloud-init/result.json')) !== ''
      await until('cloud-init has ended', isSetUp, { deadlineMs: 600_000, everyMs: 2_000 })
    }, 3_000_000)
    afterAll(async () => {
      await context.act(vm.id, 'stop').catch(() => {})
      await context.deleteVm(vm.id)
    }, 300_000)

    it('sets a password, with which the user logs in', async () => {
      expect(await loginWith(FIRST)).toBe('ada')
      await ask('set-password', { user: 'ada', password: SECOND })
      expect(await loginWith(FIRST)).toBe('')
      expect(await loginWith(SECOND)).toBe('ada')
    }, 300_000)

    it('adds an SSH key, with which the user logs in', async () => {
      const key = await run("ssh-keygen -q -t ed25519 -N '' -f /root/key && cat /root/key.pub")
      const login = `${LOGIN.replace('ssh', 'ssh -i /root/key -o BatchMode=yes')}`
      expect(await run(login)).toBe('')
      await ask('add-ssh-keys', { user: 'ada', sshKeys: [key] })
      expect(await run(login)).toBe('ada')
    }, 300_000)

    it('sets a clock that is wrong', async () => {
      const hour = 3600
      await run("date -s '1 hour ago'")
      const isBehind = async () => Math.abs(((await look()).clockOffsetSeconds ?? 0) + hour) < 60
      await until('the guest is behind', isBehind, { deadlineMs: GUEST_MS, everyMs: 2_000 })
      await ask('set-time')
      const [host, guest] = [await context.run('date +%s'), await run('date +%s')].map(Number)
      expect(Math.abs((host ?? 0) - (guest ?? 0))).toBeLessThan(60)
    }, 300_000)

    it('freezes the file systems for a snapshot, which has what was written just before', async () => {
      const snapshots = `/api/v1/vms/${vm.id}/snapshots`
      const done = async (accepted: { taskId: string }) => await taskDone(context.api, accepted, TASK_MS)
      const read = 'sha256sum </root/before'
      const written = await run(`head -c 3000000 /dev/urandom >/root/before; ${read}`)
      await done(await context.api.post(snapshots, { name: 'quiesced', quiesce: true }))
      // The first line was written before the guest was frozen, the second one afterwards.
      expect(await run('cat /root/freezes')).toBe('freeze\nthaw')
      expect((await look()).frozen).toBe(false)

      await run('echo changed >/root/before; echo later >/root/later; sync')
      const [snapshot] = (await context.api.get<SnapshotList>(snapshots)).items
      await done(await context.api.post(`${snapshots}/${snapshot?.id}/actions/revert`, { discardCurrentState: true }))
      await agentResponds(context, vm.id)
      expect(await run(read)).toBe(written)
      expect(await run('ls /root/later /root/freezes 2>/dev/null; cat /root/freezes')).toBe('/root/freezes\nfreeze')
    }, 1_200_000)

    it('shuts down a guest that ignores its power button', async () => {
      const folder = '/run/systemd/logind.conf.d'
      const ignore = `mkdir -p ${folder} && printf '[Login]\\nHandlePowerKey=ignore\\n' >${folder}/ignore.conf`
      await run(`${ignore} && systemctl restart systemd-logind`)
      await context.act(vm.id, 'shutdown')
      await context.expectPower(vm, 'off')
    }, 600_000)
  })
}
