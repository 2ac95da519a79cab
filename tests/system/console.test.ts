import { generateKeyPairSync } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { program } from '../../image/qemu/program.ts'
import { consoleFacts } from '../../image/qemu/serial.ts'
import type { Image, Volume } from '../../mgmt/src/storage/storage.schema.ts'
import type { HostUpdate } from '../../mgmt/src/updates/host/update.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { inRepo } from '../lib/paths.ts'
import { taskDone } from '../lib/tasks.ts'
import { uploadImage } from '../lib/upload.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME, PASSWORD } from './context.ts'
import type { EmulatedMachine } from './emulated-machine.ts'
import { plugAdapter, resumeHost } from './saved-host.ts'
import { expectOnlySignedBoots } from './secure-boot.ts'
import { GOOD, smallBundle } from './update.images.ts'
import { UsbDrive } from './usb-drive.ts'

/** Loading the program takes a while under emulation. */
const MENU_MS = 120_000
const WAITING = /Waiting for the management service to start/
const FULL = process.env.FULL === '1'
const OTHER_PASSWORD = 'another horse, another staple'
/** A network without other machines, for the second adapter. */
const SECOND = { id: 'second', mac: '52:54:00:00:00:02' } as const

/** The smallest file that is accepted as an ISO: its volume descriptor is in sector 16, with the label at byte 40. */
function labelledCd(label: string): Buffer {
  const cd = Buffer.alloc(17 * 2048)
  cd.write('\x01CD001\x01', 16 * 2048, 'latin1')
  cd.write(label.padEnd(32), 16 * 2048 + 40, 'latin1')
  return cd
}

/** A user at the serial console of a separate host, until a factory reset; the new host then gets Secure Boot. */
describe('the menu on the serial console', () => {
  let machine: EmulatedMachine
  let drive: UsbDrive
  let api: ApiClient
  let failed = false

  /** Types, and waits until the new output of the console matches. Returns that output. */
  const type = async (keys: string, pattern: RegExp, deadlineMs = MENU_MS): Promise<string> => {
    const from = (await machine.console()).length
    await machine.appliance.type(keys)
    const look = async () => {
      const text = (await machine.console()).slice(from).replaceAll('\r', '')
      return pattern.test(text) ? text : undefined
    }
    return await until(`${pattern} on the console`, look, { deadlineMs, everyMs: 500 })
  }
  const MENU = /Exit\nNumber: $/
  const choose = async (words: string, pattern: RegExp, deadlineMs?: number) => {
    const shown = (await machine.console()).replaceAll('\r', '')
    const number = new RegExp(`(\\d+)\\) ${words}`).exec(shown.slice(shown.lastIndexOf('\nMenu\n')))?.[1]
    if (number === undefined) throw new Error(`the menu has no "${words}"`)
    return await type(`${number}\r`, pattern, deadlineMs)
  }
  const run = async (command: string) => {
    const { code, output } = await machine.sh(command)
    if (code !== 0) throw new Error(`in the appliance: ${command}: exit code ${code}\n${output}`)
    return output.trim()
  }
  const screen = () => run('tr -cd "[:print:]" </dev/vcs1')
  const sessionStatus = async () => (await api.call('GET', '/api/v1/session')).status

  beforeAll(async () => {
    drive = await UsbDrive.make('console', {
      '1-text.lqxupdate': Buffer.alloc(4096, 'x'),
      '2-foreign.lqxupdate': await smallBundle({}, generateKeyPairSync('ed25519').privateKey),
      '3-good.lqxupdate': await smallBundle({}),
    })
    const network = ['-netdev', `user,id=${SECOND.id},restrict=on`]
    machine = await resumeHost('console', { extraArgs: network })
    await drive.layBeside(machine)
    await plugAdapter(machine, SECOND.id, SECOND.mac)
    api = await ApiClient.connect(machine.url, machine.fingerprint)
    await api.login(PASSWORD)
  }, 900_000)
  afterEach(context => {
    failed ||= context.task.result?.state === 'fail'
  })
  afterAll(async () => {
    if (failed) await machine.saveArtifacts()
    await machine.off()
  }, 180_000)

  it('opens with Enter, and shows the fingerprint of the TLS certificate', async () => {
    await until('it waits for Enter', async () => /Press Enter for the menu/.test(await machine.console()), {
      deadlineMs: 60_000,
    })
    const shown = await type('\r', MENU)
    expect(shown).toContain(`Fingerprint: ${api.pinned.certificate.fingerprint256}`)
    expect(shown).toContain(`LimiQuantix`)
    expect(shown).toContain('Virtual machines running: 0')
    expect(shown).not.toContain('Setup code')
  }, 240_000)

  it('other terminals offer nothing, and only root can use the socket', async () => {
    expect(await run('systemctl list-units --no-legend --plain "*getty*.service" "autovt*" | wc -l')).toBe('0')
    expect(await run('stat -c "%a %U" /run/limiquantix/console.sock')).toBe('600 root')
  })

  it('resets the password: open sessions end, the new password works, and the output does not contain it', async () => {
    expect(await sessionStatus()).toBe(200)
    await choose("Reset the administrator's password", /Password: $/)
    await type(`${OTHER_PASSWORD}\r`, /Repeat: $/)
    await type(`${OTHER_PASSWORD}\r`, /\[y\/N\] $/)
    const shown = await type('n\r', MENU)
    expect(shown).toContain('The password is set')
    expect(await sessionStatus()).toBe(401)
    await expect(api.login(PASSWORD)).rejects.toThrow('401')
    await api.login(OTHER_PASSWORD)
    expect(await machine.console()).not.toContain(OTHER_PASSWORD)
    const { items } = await api.get<{ items: { who: string; action: string }[] }>('/api/v1/audit')
    expect(items).toContainEqual(expect.objectContaining({ who: 'console', action: 'console.reset-password' }))
  }, 240_000)

  it('says that it waits for a service that has never started, and offers the menu', async () => {
    await run('systemctl stop limiquantixd.service && rm /run/limiquantix/console.txt')
    await run('systemctl restart limiquantix-menu@tty1.service')
    await expect.poll(screen).toMatch(WAITING)
    await choose('Exit', WAITING)
    await type('\r', MENU)
  }, 480_000)

  it('reports that the service does not respond, and restarts it', async () => {
    expect(await choose('Refresh', MENU)).toContain('THE MANAGEMENT SERVICE DOES NOT RESPOND')
    const shown = await choose('Restart the management service', MENU, 240_000)
    expect(shown).toContain('The service is running.')
    expect(shown).toContain(`Fingerprint: ${api.pinned.certificate.fingerprint256}`)
    expect(await run('systemctl is-active limiquantixd.service')).toBe('active')
    await expect.poll(screen).toContain('Press Enter for the menu')
  }, 480_000)

  it('tries another address over a bond of both interfaces, and keeps it only after confirmation', async () => {
    const address = () => run('ip -c=never -4 -o addr show dev br-uplink')
    const attempt = async (words: string, wanted: string) => {
      await choose('Management network', /Number: $/)
      const offered = await type('2\r', /Network interface\n[\s\S]*Number: $/)
      const number = new RegExp(`(\\d+)\\) ${words}`).exec(offered)?.[1]
      if (words.startsWith('Bond of several')) {
        await type(`${number}\r`, /separated by commas: $/)
        await type('1, 2\r', /Number: $/)
        await type('1\r', /Address .*: $/)
      } else await type(`${number}\r`, /Address .*: $/)
      await type(`${wanted}\r`, /Gateway: $/)
      await type('10.0.2.2\r', /DNS servers.*: $/)
      await type('10.0.2.3\r', /VLAN.*: $/)
      await type('\r', /\[y\/N\] $/)
      await type('y\r', /Type "confirm" within \d+ s, or they are reverted: $/)
      expect(await address()).toContain(`inet ${wanted} `)
    }
    // QEMU forwards no connection to this one: the console does not need it.
    await attempt('First interface', '10.0.2.99/24')
    expect(await type('\r', MENU)).toContain('Reverted.')
    const isGivenOne = async () => /inet 10\.0\.2\.15\/24 .*dynamic/.test(await address())
    await until('the host has an address by DHCP again', isGivenOne, { deadlineMs: 60_000 })
    await attempt('Bond of several interfaces', '10.0.2.15/24')
    expect(await type('confirm\r', MENU)).toContain('Confirmed.')
    expect((await run('ovs-appctl bond/show bond-uplink')).match(/^member .*: enabled$/gm)).toHaveLength(2)
    const { items } = await api.get<{ items: { id: string }[] }>('/api/v1/hosts')
    expect(await api.get(`/api/v1/hosts/${items[0]?.id}/management-network`)).toMatchObject({
      config: { method: 'static', addresses: ['10.0.2.15/24'], bond: { mode: 'active-backup' } },
      state: { problem: null },
    })
  }, 300_000)

  it('shows the last lines of the journal', async () => {
    await run('printf "mark\\033[31mred" | systemd-cat -t console-test')
    expect(await choose('Logs', /Enter to go back/)).toContain('console-test: mark?[31mred')
    await type('\r', MENU)
  }, 240_000)

  it('writes a support bundle to a USB drive, and to no other disk', async () => {
    expect(await choose('Support bundle to a USB drive', MENU)).toContain('There is no USB drive.')
    await drive.plugInto(machine)
    await until('the drive is there', async () => (await run('lsblk -ndo TRAN,FSTYPE')).includes('vfat'), {
      deadlineMs: 60_000,
    })
    const before = await drive.names()
    // The host's own disk is not offered.
    const offered = await choose('Support bundle to a USB drive', /Go back\nNumber: $/)
    expect(offered).toMatch(/\n {2}1\) QEMU.*, 67 MB, vfat "BACKUP" \(\/dev\/sd[a-z]\)\n {2}2\) Go back\n/)
    const shown = await type('1\r', MENU, 300_000)
    expect(shown).toContain('You can remove the USB drive now.')
    const name = /Written: (limiquantix-support-\S+\.tar\.gz)\n/.exec(shown)?.[1] ?? ''
    expect(name).toMatch(new RegExp(`-${HOST_NAME}-\\d{12}\\.tar\\.gz$`))
    // Unplugged without notice: the complete file is there, and no temporary one.
    await drive.pullOutOf(machine)
    expect(await drive.names()).toEqual([...before, name].sort())
    const files = await program('tar', ['--list', `--file=${await drive.copy(name)}`])
    expect(files).toContain('/journal/this-boot.log\n')
    expect(files).toContain('/service/versions.json\n')
    expect(await run('ls -A /run/limiquantix-mounts; ls -A /var/lib/limiquantix/support')).toBe('')
  }, 600_000)

  it('offers updates on a USB drive, and refuses bad ones with the reason', async () => {
    await drive.plugInto(machine)
    await until('the drive is there', async () => (await run('lsblk -ndo TRAN,FSTYPE')).includes('vfat'), {
      deadlineMs: 60_000,
    })
    const find = () => choose('Update from a USB drive', /Go back\nNumber: $/)
    const offered = await find()
    expect(offered).toMatch(/1\) 1-text\.lqxupdate: cannot be installed\. This file is not an update/)
    expect(offered).toMatch(/2\) 2-foreign\.lqxupdate: cannot be installed\. .*another key/)
    expect(offered).toContain(`3) 3-good.lqxupdate: version ${GOOD}, `)
    expect(await type('1\r', MENU)).toContain('Failed: This file is not an update of LimiQuantix.')
    await find()
    expect(await type('2\r', MENU)).toContain('Failed: This update was signed with another key')
    await find()
    const asked = await type('3\r', /\[y\/N\] $/)
    expect(asked).toContain(`Install version ${GOOD}?`)
    expect(await type('\r', MENU)).toContain('Nothing was changed.')
    await drive.pullOutOf(machine)
    api = await ApiClient.connect(machine.url, machine.fingerprint)
    await api.login(OTHER_PASSWORD)
    const host = (await api.get<{ items: { id: string }[] }>('/api/v1/hosts')).items[0]
    const update = await api.get<HostUpdate>(`/api/v1/hosts/${host?.id}/update`)
    expect(update).toMatchObject({ staged: null, other: null, last: null, next: update.running })
    const { items } = await api.get<{ items: { who: string; action: string; outcome: string }[] }>('/api/v1/audit')
    const told = items.filter(({ who }) => who === 'console').map(({ action, outcome }) => `${action} ${outcome}`)
    expect(told.filter(line => line === 'console.update-from-usb failed')).toHaveLength(2)
    expect(told).toContain('console.support-bundle-to-usb ok')
  }, 600_000)

  it('opens a shell only when the word is typed, and returns from it', async () => {
    await choose('Shell', /Type "shell" to continue: $/)
    expect(await type('yes\r', MENU)).not.toContain('# ')
    await choose('Shell', /Type "shell" to continue: $/)
    await type('shell\r', /# $/)
    await type('echo $((6 * 7))\r', /42\n/)
    await type('exit\r', /Press Enter for the menu/)
    expect(await run('journalctl -b -u limiquantix-menu@ttyS0.service -o cat')).toContain('console ttyS0: shell')
    api = await ApiClient.connect(machine.url, machine.fingerprint)
    await api.login(OTHER_PASSWORD)
    const { items } = await api.get<{ items: { action: string }[] }>('/api/v1/audit')
    expect(items).toContainEqual(expect.objectContaining({ action: 'console.shell' }))
  }, 240_000)

  it('Ctrl-C, Ctrl-Z and Ctrl-\\ open no shell', async () => {
    for (const key of ['\x1a', '\x1c', '\x03']) await machine.appliance.type(key)
    await type('\r', MENU)
    const shown = await type('\x1a\x1c\x03', /Press Enter for the menu/)
    expect(shown).not.toContain('# ')
  }, 240_000)

  /** Selects it, confirms with the host name, and waits for the next boot, after which the host has to be set up. */
  const factoryReset = async (choice: string, fingerprintBefore: string | undefined) => {
    const bootId = await run('cat /proc/sys/kernel/random/boot_id')
    const offered = await choose('Factory reset', /Go back\nNumber: $/)
    const number = new RegExp(`(\\d+)\\) ${choice}`).exec(offered)?.[1]
    await type(`${number}\r`, new RegExp(`Type the host name, ${HOST_NAME}, to reset and restart now: $`))
    const shown = await type(`${HOST_NAME}\r`, /Setup code: \S+\n/, 600_000)
    // While it shuts down, the old service may show its status once more: the last one counts.
    const { fingerprint } = consoleFacts(shown)
    expect(fingerprint).toBeDefined()
    expect(fingerprint).not.toBe(fingerprintBefore)
    expect(await run('cat /proc/sys/kernel/random/boot_id')).not.toBe(bootId)
    expect((await machine.sh('test -e /var/lib/limiquantix/factory-reset')).code).toBe(1)
    expect(await run('hostname')).toBe('limiquantix')
  }

  /** Sets the host up after a reset, and logs in. */
  const setUpAgain = async () => {
    const { fingerprint, setupCode = '' } = consoleFacts(await machine.console())
    // The console shows the code before the service responds.
    api = await until('it answers', () => ApiClient.connect(machine.url, fingerprint), { deadlineMs: 120_000 })
    await api.post('/api/v1/setup', { setupCode, password: PASSWORD, hostName: HOST_NAME })
    await api.login(PASSWORD)
  }
  const sumOf = async (id: string) => (await run(`sha256sum /srv/local/volumes/${id}.qcow2`)).split(' ')[0]
  let volumeId = ''

  it('a factory reset asks for the host name, keeps the disks if requested, and reboots', async () => {
    const input = { name: 'precious', sizeBytes: 64 * 1024 * 1024 }
    const making = await api.post<{ taskId: string; resourceId: string }>('/api/v1/volumes', input)
    await taskDone(api, making)
    volumeId = making.resourceId
    await run(`qemu-io -c 'write -P 42 0 1M' /srv/local/volumes/${volumeId}.qcow2 && sync`)
    const iso = inRepo('build/usb-drives/tools.iso')
    await writeFile(iso, labelledCd('Tools'))
    await uploadImage(api, { name: 'my-tools', kind: 'iso', path: iso })
    const sum = await sumOf(volumeId)
    await type('\r', MENU)
    await choose('Factory reset', /Go back\nNumber: $/)
    await type('1\r', new RegExp(`Type the host name, ${HOST_NAME}, .*: $`))
    expect(await type('another\r', MENU)).toContain('Nothing was changed')
    await factoryReset('Keep the virtual machines', machine.fingerprint)
    expect(await sumOf(volumeId)).toBe(sum)
  }, 720_000)

  it('after a new setup, lists the disks and images that were kept', async () => {
    await setUpAgain()
    const volumes = await api.get<{ items: Volume[] }>('/api/v1/volumes')
    expect(volumes.items).toMatchObject([{ id: volumeId, name: `found-${volumeId.slice(-12)}` }])
    expect(volumes.items[0]).toMatchObject({ config: { sizeBytes: 64 * 1024 * 1024 }, state: { problem: null } })
    const image = async () => (await api.get<{ items: Image[] }>('/api/v1/images')).items[0]
    const found = await until('its images are read', image, { deadlineMs: 60_000 })
    expect(found.name).toMatch(/^Tools-[0-9a-f]{12}$/)
    expect(found.state).toMatchObject({ kind: 'iso', format: 'iso' })
  }, 240_000)

  it.runIf(FULL)(
    'a factory reset that also erases the disks leaves an empty pool',
    async () => {
      const pool = 'findmnt --noheadings --output SOURCE,FSTYPE /srv/local && stat -c "%U %a" /srv/local/volumes'
      const before = await run(pool)
      await type('\r', MENU)
      await factoryReset('Erase them too', api.pinned.certificate.fingerprint256)
      expect(await run('find /srv/local -type f')).toBe('')
      expect(await run(pool)).toBe(before)
      await setUpAgain()
      expect(await api.get('/api/v1/volumes')).toMatchObject({ items: [] })
      await taskDone(api, await api.post('/api/v1/volumes', { name: 'new', sizeBytes: 1024 * 1024 }))
    },
    720_000,
  )

  it('enrols its keys in the firmware, and then boots nothing that was modified', async () => {
    const { fingerprint256 } = api.pinned.certificate
    await expectOnlySignedBoots(machine, async () => {
      const fresh = await ApiClient.connect(machine.url, fingerprint256)
      await fresh.login(PASSWORD)
      return fresh
    })
  }, 900_000)
})
