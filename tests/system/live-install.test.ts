import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { ensureIso } from '../../image/iso.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { HostSecurity } from '../../mgmt/src/host/security/security.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { openBrowser, Visitor } from '../lib/browser.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME, PASSWORD } from './context.ts'
import { EmulatedMachine } from './emulated-machine.ts'
import { machineDirectory } from './machine.ts'
import { INSTALL_MS } from './medium-install.ts'
import { softwareTpm } from './tpm.ts'

const FULL = process.env.FULL === '1'
const NAME = 'live-install'
const INSTALLED_PASSWORD = 'chosen in the browser'
/** Disks of another system, two of which are an array and two a volume group. */
const FOREIGN = ['RAID-A', 'RAID-B', 'LVM-A', 'LVM-B'] as const
const KEY = /([cbdefghijklnrtuv]{8}-){7}[cbdefghijklnrtuv]{8}/

/** A user tries the system without installing it, and then installs it in the browser on a second disk. */
describe.runIf(FULL)('installation in the browser from a live system', () => {
  let dir: string
  let target: string
  let machine: EmulatedMachine
  let browser: Browser | undefined
  let visitor: Visitor
  let failed = false
  let recoveryKey = ''

  const run = async (command: string) => {
    const { code, output } = await machine.sh(command)
    if (code !== 0) throw new Error(`in the appliance: ${command}: exit code ${code}\n${output}`)
    return output.trim()
  }
  /** The kernel names disks in the order of their detection. */
  const pathOf = async (serial: string) =>
    await run(`lsblk --nodeps -nro PATH,SERIAL | awk '$2 == "${serial}" { print $1 }'`)
  const next = () => visitor.page.getByRole('button', { name: 'Next' }).click()
  /** From the plan to a running installation. */
  const begin = async () => {
    await visitor.page.getByRole('button', { name: 'Install…' }).click()
    const dialog = visitor.page.getByRole('alertdialog')
    await dialog.getByRole('textbox').fill('/dev/vdb')
    await dialog.getByRole('button', { name: 'Install' }).click()
  }
  const isCounting = async () => {
    const bar = visitor.page.getByRole('progressbar', { name: 'Installation' })
    const percent = Number(await bar.getAttribute('aria-valuenow', { timeout: 1000 }).catch(() => null))
    return percent > 0 && percent < 100
  }
  const tpm = () => softwareTpm(join(dir, 'tpm'))

  beforeAll(async () => {
    dir = await machineDirectory(NAME)
    const [small, second] = [join(dir, 'disk.qcow2'), join(dir, 'second.qcow2')]
    for (const [disk, size] of [
      [small, '1G'],
      [second, '16G'],
    ] as const) {
      execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', disk, size])
    }
    target = second
    const drive = ['-drive', `if=none,id=second,format=qcow2,file=${second}`]
    const foreign = FOREIGN.flatMap(serial => {
      const file = join(dir, `${serial}.qcow2`)
      execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', file, '16G'])
      return [
        ...['-drive', `if=none,id=${serial},format=qcow2,file=${file}`],
        ...['-device', `scsi-hd,drive=${serial},serial=${serial}`],
      ]
    })
    const medium = { as: 'cd' as const, file: await ensureIso() }
    const extraArgs = [
      ...[...drive, '-device', 'virtio-blk-pci,drive=second,serial=SECOND', ...tpm()],
      ...['-device', 'virtio-scsi-pci', ...foreign],
    ]
    machine = await EmulatedMachine.boot(NAME, { disk: small, medium, extraArgs, menuKeys: '\x1b[B\r' })
    const api = await ApiClient.connect(machine.url, machine.fingerprint)
    const { setupCode } = machine
    await api.post('/api/v1/setup', { setupCode, password: PASSWORD, hostName: HOST_NAME })
    browser = await openBrowser()
    visitor = await Visitor.open(browser, machine.url)
    visitor.context.setDefaultTimeout(120_000)
    await visitor.login(PASSWORD)
  }, 900_000)
  afterEach(async ({ task }) => {
    if (task.result?.state !== 'fail') return
    failed = true
    await visitor?.screenshot(`${NAME} ${task.name}`).catch(() => {})
  })
  afterAll(async () => {
    if (failed) await machine?.saveArtifacts()
    await browser?.close()
    await machine?.off()
  }, 300_000)

  it('does not start on one disk of a stopped array or volume group, though it may be erased', async () => {
    const [raidA, raidB] = [await pathOf('RAID-A'), await pathOf('RAID-B')]
    const [lvmA, lvmB] = [await pathOf('LVM-A'), await pathOf('LVM-B')]
    const array = '--run --assume-clean --level 1 --raid-devices 2'
    await run(`mdadm --create /dev/md/data ${array} ${raidA} ${raidB} && mdadm --stop /dev/md/data`)
    await run(`vgcreate data ${lvmA} ${lvmB}`)
    for (const [serial, disk, other] of [
      ['RAID-A', raidA, raidB],
      ['LVM-A', lvmA, lvmB],
    ]) {
      await run(`echo 'version: 1\ndisks: { wipe: wipe, system: { serial: ${serial} } }' >/run/one.yaml`)
      const { code, output } = await machine.sh('limiquantix install --answers /run/one.yaml --yes')
      expect([code, output]).toEqual([1, expect.stringMatching(`${disk}, .*is in an array with ${other}`)])
    }
    await run(`mdadm --assemble --run /dev/md/data ${raidA} ${raidB} && mdadm --stop /dev/md/data && vgck data`)
  }, 300_000)

  it('shows the disks, of which one is too small, asks its questions, and refuses a member of an array', async () => {
    const { page } = visitor
    const [raidA, raidB] = [await pathOf('RAID-A'), await pathOf('RAID-B')]
    await page.getByRole('link', { name: 'Install to disk…' }).click()
    await page.getByRole('radio', { name: '/dev/vda' }).waitFor()
    expect(await page.getByRole('radio', { name: '/dev/vda' }).isDisabled()).toBe(true)
    await page.getByText('serial SECOND', { exact: false }).waitFor()
    await page.getByRole('radio', { name: raidA }).check()
    await page.getByRole('radio', { name: 'Erase' }).check()
    await next()
    await page.getByRole('radio', { name: 'Unlocked by the TPM' }).check()
    await next()
    await page.getByLabel('Host name').fill('rack-7')
    await next()
    await page.getByLabel("Administrator's password").fill(INSTALLED_PASSWORD)
    await page.getByLabel('Repeat the password').fill(INSTALLED_PASSWORD)
    await page.getByRole('button', { name: 'Show the plan' }).click()
    await page.getByText(`is in an array with ${raidB}`, { exact: false }).waitFor()
  }, 600_000)

  it('has a plan for another disk with the same settings', async () => {
    const { page } = visitor
    const questions = ['administrator', 'network', 'encryption']
    for (const _ of [...questions, 'disk']) await page.getByRole('button', { name: 'Back' }).click()
    const disks = page.getByRole('group', { name: 'Disk to install on' })
    await disks.getByRole('radio', { name: '/dev/vdb' }).check()
    for (const _ of questions) await next()
    await page.getByRole('button', { name: 'Show the plan' }).click()
    const plan = page.getByRole('region', { name: 'Full plan' })
    await plan.getByText('ERASE /dev/vdb', { exact: false }).waitFor()
    // Planning has written nothing.
    expect(await run('lsblk -nro NAME /dev/vdb')).toBe('vdb')
  }, 600_000)

  it('is cancelled in the middle, leaves nothing bootable, and continues with the same settings', async () => {
    const { page } = visitor
    await begin()
    await until('the bytes are counted', isCounting, { deadlineMs: INSTALL_MS })
    await page.getByRole('button', { name: 'Cancel the installation' }).click()
    await page.getByRole('alertdialog').getByRole('button', { name: 'Cancel installation' }).click()
    await page.getByText('Installation failed').waitFor({ timeout: INSTALL_MS })
    const programs = 'mount -o ro /dev/vdb1 /mnt 2>/dev/null && find /mnt -iname "*.efi"; umount /mnt 2>/dev/null; true'
    expect(await run(programs)).toBe('')
    await page.getByRole('button', { name: 'Start over' }).click()
    await page.getByRole('radio', { name: '/dev/vdb' }).check()
    // The disk contains no user data, so no decision about it is needed.
    await page.getByText('an incomplete installation').waitFor()
    expect(await page.getByRole('radio', { name: 'Erase' }).count()).toBe(0)
    await next()
    await page.getByRole('radio', { name: 'Unlocked by the TPM' }).check()
    await next()
    expect(await page.getByLabel('Host name').inputValue()).toBe('rack-7')
    await next()
    await page.getByRole('button', { name: 'Show the plan' }).click()
    await page.getByText('ERASE /dev/vdb', { exact: false }).waitFor()
  }, 900_000)

  it('installs with progress, one at a time, and shows the recovery key once', async () => {
    const { page } = visitor
    await begin()
    await until('the bytes are counted', isCounting, { deadlineMs: INSTALL_MS })
    // A second one cannot be started at the console.
    await run('echo "version: 1" > /run/second.yaml')
    const second = await machine.sh('limiquantix install --answers /run/second.yaml --yes', INSTALL_MS)
    expect([second.code, second.output]).toEqual([1, expect.stringContaining('An installation is already running')])
    await page.getByRole('heading', { level: 2, name: /is installed on \/dev\/vdb/ }).waitFor({ timeout: INSTALL_MS })
    await page.getByRole('button', { name: 'Show the recovery key' }).click()
    await page.getByText('This key is shown only once').waitFor()
    recoveryKey = KEY.exec((await page.getByRole('main').textContent()) ?? '')?.[0] ?? ''
    expect(recoveryKey).toMatch(KEY)
    expect(visitor.problems).toEqual([])
  }, 900_000)

  it('leaves no secret behind, and the disk encrypted', async () => {
    expect(await run('lsblk -nro PARTLABEL,FSTYPE /dev/vdb')).toMatch(/state crypto_LUKS[\s\S]*local crypto_LUKS/)
    expect(await run('ls -1 /run/limiquantix/installation')).toBe('facts.json\nstatus.json')
    for (const secret of [INSTALLED_PASSWORD, recoveryKey]) {
      const { output } = await machine.sh(
        `grep -rlF '${secret}' /run/limiquantix /var/lib/limiquantix /var/log | head; journalctl -b -t limiquantixd -t systemd --no-pager | grep -cF '${secret}'`,
      )
      expect(output.trim()).toBe('0')
    }
    expect(await run('systemctl list-units --failed --plain --no-legend')).toBe('')
  }, 300_000)

  it('restarts the machine when the key was written down', async () => {
    const { page } = visitor
    await page.getByLabel('Type the last block of the key').fill(recoveryKey.slice(-8))
    await page.getByRole('button', { name: 'Restart from the disk' }).click()
    await page.getByText('The machine is restarting.', { exact: false }).waitFor()
    await machine.appliance.waitForSerial(/reboot: Restarting system/, 300_000)
    await machine.off()
  }, 600_000)

  it('boots from the second disk alone, with the selected settings, unlocked by the TPM', async () => {
    machine = await EmulatedMachine.boot(NAME, { disk: target, extraArgs: tpm() })
    const api = await ApiClient.connect(machine.url, machine.fingerprint)
    await api.login(INSTALLED_PASSWORD)
    const { items } = await api.get<{ items: Host[] }>('/api/v1/hosts')
    expect(items).toMatchObject([{ name: 'rack-7', state: { live: false } }])
    expect(await api.get('/api/v1/installation')).toMatchObject({ live: false, disks: [] })
    const security = await api.get<HostSecurity>(`/api/v1/hosts/${items[0]?.id}/security`)
    expect(security.volumes.map(({ openedBy }) => openedBy)).toEqual(['tpm', 'tpm'])
    // The second channel: the displayed key unlocks the volumes on the disk.
    await run(
      `printf %s '${recoveryKey}' | cryptsetup open --test-passphrase --disable-external-tokens --key-file - /dev/disk/by-partlabel/state`,
    )
    expect(await run('findmnt -no FSTYPE /')).toBe('erofs')
    expect(await run('hostname')).toBe('rack-7')
  }, 900_000)
})
