import { expect, it } from 'vitest'
import type { Alert } from '../../mgmt/src/model/alerts/alert.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { until } from '../lib/wait.ts'
import { PASSWORD, type StageContext } from '../system/context.ts'
import { setUp } from '../system/saved-host.ts'
import { type Terminal, talk } from '../system/terminal.ts'
import type { Container } from './lab/container.ts'
import { tolerate } from './lab/health.ts'
import { chooseInMenu, MENU_MS } from './lab/menu.ts'
import { onContainer } from './lab/suite.ts'

const STATE = '/var/lib/limiquantix'
const SLOWLY = { deadlineMs: 120_000, everyMs: 1_000 }
const LONG = { timeout: 600_000 }
const UEFI = { firmware: 'uefi', tpm: true } as const

function stage(context: StageContext): void {
  const host = () => context.machine as Container
  let [volumeId, firmware] = ['', '']
  const firmwareOf = (id: string) =>
    context.run(`cd /var/lib/libvirt && cat swtpm/${id}/tpm2/tpm2-00.permall qemu/nvram/${id}_VARS.fd | cksum`)
  const logIn = async () => {
    context.api = await ApiClient.connect(host().url)
    await context.api.login(PASSWORD)
  }
  const alert = (title: string) => {
    const find = async () =>
      (await context.api.get<{ items: Alert[] }>('/api/v1/alerts?limit=200')).items.find(each =>
        each.title.includes(title),
      )
    return until(`the alert "${title}"`, find, SLOWLY)
  }
  const runOnce = async (id: string) => {
    for (const action of ['start', 'stop']) await context.act(id, action)
    firmware = await firmwareOf(id)
  }
  /** Confirms a reboot into a new host, whose first VM gets the kept volume. */
  const expectFirmwareKept = async (terminal: Terminal) => {
    const { boots } = host()
    await talk(terminal, [[/Type the host name, .*: $/, (await context.run('hostname')).trim()]], MENU_MS)
    await until('the host reboots', () => host().boots > boots, SLOWLY)
    const isNew = async () => /Setup code/.test(await context.run('cat /run/limiquantix/console.txt'))
    await until('it shows a setup code', isNew, SLOWLY)
    Object.assign(host(), { fingerprint: '', setupCode: '' })
    await host().started()
    await setUp(host())
    await logIn()
    await until('the volume is found', () => context.api.get(`/api/v1/volumes/${volumeId}`), SLOWLY)
    const { id } = await context.createVm({ name: 'sealed', ...UEFI, disks: [{ volumeId, bus: 'virtio' }] })
    expect(await firmwareOf(id)).toBe(firmware)
    await runOnce(id)
  }

  it('has a VM with a TPM', LONG, async () => {
    const { id, config } = await context.createVm({ name: 'sealed', ...UEFI, disks: [{ sizeGiB: 1, bus: 'virtio' }] })
    volumeId = config.disks[0]?.volumeId ?? ''
    await runOnce(id)
  })

  it('starts with the beginning of every file overwritten, and raises alerts', LONG, async () => {
    tolerate(/a damaged file was/)
    const optional =
      'firewall.json management-network.json overlay-key.json guest-shutdown update-feed.json withdrawn.pub'
    await context.run(
      `systemctl stop limiquantixd && cd ${STATE} && touch ${optional} &&
      find . -type f -exec dd if=/dev/urandom of={} bs=4k count=1 conv=notrunc status=none ';' &&
      systemctl start limiquantixd`,
      SLOWLY.deadlineMs,
    )
    await logIn()
    expect((await context.vm('sealed')).config.disks).toMatchObject([{ volumeId }])
    for (const name of ['state.db', 'host.db', 'metrics.db', 'tls/server.pem', ...optional.split(' ')])
      await alert(name)
  })

  it('keeps the TPM state and the UEFI variables in a factory reset', LONG, async () => {
    const terminal = await chooseInMenu(host(), 'Factory reset')
    await talk(terminal, [[/Go back\nNumber: $/, '1']], MENU_MS)
    await expectFirmwareKept(terminal)
  })

  it('says on its console what to do when its configuration is destroyed', LONG, async () => {
    tolerate(/^systemd: .*limiquantixd\.service/)
    await context.run(
      `systemctl stop limiquantixd && shred -n 1 ${STATE}/state.db && systemctl start --no-block limiquantixd`,
    )
    await until('the console names the file', async () => /damaged: state\.db/.test(await host().console()), SLOWLY)
    await expectFirmwareKept(await chooseInMenu(host(), 'Start without the damaged files'))
  })

  it('warns before the partition is full, and frees up space in its menu', LONG, async () => {
    tolerate(/disk is full|disk I\/O error|No space left|ENOSPC/)
    await host().off()
    host().limitStatePartition('400M')
    await host().boot()
    await context.run(`mkdir -p ${STATE}/support &&
      fallocate -l $(($(df --output=avail -m /var | tail -1) - 50))M ${STATE}/support/first`)
    expect((await alert('The state partition')).message).toMatch(/^Most space is taken by support bundles/)

    await host().sh(`head -c 100M /dev/zero >${STATE}/support/second`)
    const refusal = async () =>
      expect(context.api.login(PASSWORD)).rejects.toThrow('state partition of this host is full')
    await until('a login says why it fails', () => refusal().then(() => true), SLOWLY)
    await until('it is degraded', async () => (await context.api.call('GET', '/healthz')).status === 503, SLOWLY)

    const terminal = await chooseInMenu(host(), 'Free up disk space')
    await talk(
      terminal,
      [
        [/"delete" to continue: $/, 'delete'],
        [/has enough free space/, '1'],
      ],
      MENU_MS,
    )
    await host().started()
    await logIn()
  })
}

onContainer({ title: 'a host whose state partition fails', name: 'state-partition', stages: [stage] })
