import { execFileSync } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { sha256 } from '../../image/disk-image.ts'
import { IMAGE_UKI } from '../../image/paths.ts'
import { Appliance } from '../../image/qemu/appliance.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { GUESTS } from '../lib/paths.ts'
import { readFrames } from '../lib/pcap.ts'
import { uploadImage } from '../lib/upload.ts'
import { AnswerServer } from './answer-server.ts'
import { CPUS, chosenAccelerator, EmulatedMachine } from './emulated-machine.ts'
import { expectAnswered, expectLaidOut } from './installed-host.ts'
import { freePorts, machineDirectory } from './machine.ts'
import { answerMedium, answersFor, fromMedium, INSTALL_MS, installed } from './medium-install.ts'
import { screenTerminal, serialTerminal, talk, withGermanKeys } from './terminal.ts'

const FULL = process.env.FULL === '1'
const PASSWORD = 'chosen in the answer file'
const NEXT_PASSWORD = 'chosen the second time'

/** The medium installs on an empty disk, according to a file, and the installed system boots automatically. */
describe.runIf(FULL)('an installation without questions', () => {
  let dir: string
  let disk: string
  let machine: EmulatedMachine | undefined
  let failed = false

  const run = async (command: string) => {
    const { code, output } = (await machine?.sh(command)) ?? { code: 1, output: 'no machine' }
    if (code !== 0) throw new Error(`in the appliance: ${command}: exit code ${code}\n${output}`)
    return output.trim()
  }
  const login = async (password: string) => {
    if (machine === undefined) throw new Error('the installed disk did not start')
    const api = await ApiClient.connect(machine.url, machine.fingerprint)
    await api.login(password)
    return api
  }

  beforeAll(async () => {
    dir = await machineDirectory('install')
    disk = join(dir, 'disk.qcow2')
    execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', disk, '16G'])
  })
  afterEach(({ task }) => {
    if (task.result?.state === 'fail') failed = true
  })
  afterAll(async () => {
    if (failed) await machine?.saveArtifacts()
    await machine?.off()
  }, 300_000)

  it('reads its answer file from a second medium, shows the plan, installs, and switches the machine off', async () => {
    const medium = await answerMedium(dir, answersFor(PASSWORD, 'rack-7', 'refuse'))
    const shown = await fromMedium('install-unattended', disk, dir, medium, installed)
    expect(shown).toContain('answers.yaml on the medium LQX-ANSWERS')
    expect(shown).toMatch(/ERASE \/dev\/vda and create esp, root-A, verity-A, root-B, verity-B, state, local/)
    expect(shown).toMatch(/ 100 %: /)
    expect(shown).not.toContain(PASSWORD)
  }, 900_000)

  it('boots from the disk alone, set up, with the name and the password of the answer file', async () => {
    if (failed) throw new Error('nothing was installed that could start')
    machine = await EmulatedMachine.boot('install', { disk })
    const api = await login(PASSWORD)
    const { items } = await api.get<{ items: Host[] }>('/api/v1/hosts')
    expect(items).toMatchObject([{ name: 'rack-7', state: { live: false } }])
    expect(await run('hostname')).toBe('rack-7')
    expect(await machine.console()).not.toContain('Setup code')
  }, 900_000)

  it('matches the answer file, on the partitions of the plan', async () => {
    await expectAnswered(run, '10.0.2.15')
    await expectLaidOut(run, 16_384)
  })

  it('installed again with keep-data, has its old data and the new settings', async () => {
    const api = await login(PASSWORD)
    const image = await uploadImage(api, { name: 'stays', kind: 'iso', path: GUESTS.grubRescue })
    expect(await machine?.appliance.stop(240_000)).toBe(true)
    const medium = await answerMedium(dir, answersFor(NEXT_PASSWORD, 'rack-8', 'keep-data'))
    const shown = await fromMedium('install-again', disk, dir, medium, installed)
    expect(shown).toContain('state and VM disks are kept'.toUpperCase())
    machine = await EmulatedMachine.boot('install', { disk })
    const again = await login(NEXT_PASSWORD)
    const { items } = await again.get<{ items: { id: string; state: { sha256: string } }[] }>('/api/v1/images')
    expect(items.map(({ id, state }) => [id, state.sha256])).toEqual([[image.id, image.state.sha256]])
    expect(await run('hostname')).toBe('rack-8')
    expect(await run(`sha256sum /srv/local/images/${image.id}* | cut -d' ' -f1`)).toBe(image.state.sha256)
  }, 1_800_000)

  it('repaired after boot files and system were overwritten, has all of its data', async () => {
    const imageSums = () => run('cd /srv/local/images && sha256sum *')
    const before = await imageSums()
    expect(await machine?.appliance.stop(240_000)).toBe(true)
    // The whole ESP, and the beginning of the root after it.
    execFileSync('qemu-io', ['-f', 'qcow2', '-c', 'write -P 0x55 1M 544M', disk])
    // The other settings of the answer file are not applied.
    const medium = await answerMedium(dir, answersFor(PASSWORD, 'rack-9', 'repair'))
    const shown = await fromMedium('install-repair', disk, dir, medium, installed)
    expect(shown).toContain('Repair the installation')
    machine = await EmulatedMachine.boot('install', { disk })
    await login(NEXT_PASSWORD)
    expect(await run('hostname')).toBe('rack-8')
    expect(await imageSums()).toBe(before)
  }, 1_800_000)

  it('without permission to overwrite an installation, writes nothing and waits', async () => {
    await machine?.off()
    machine = undefined
    const before = await sha256(disk)
    const medium = await answerMedium(dir, answersFor(PASSWORD, 'rack-9', 'refuse'))
    await fromMedium('install-refused', disk, dir, medium, async appliance => {
      await appliance.waitForSerial(/already holds an installation/, INSTALL_MS)
      await appliance.waitForSerial(/Installation failed/, INSTALL_MS)
      await appliance.off()
    })
    expect(await sha256(disk)).toBe(before)
  }, 900_000)
})

/** A machine in a rack: the kernel's command line names the answer file, and the inventory receives the result. */
describe.runIf(FULL)('an installation with an answer file from the network', () => {
  it('downloads it, waits for the disk that it names, installs, and calls the webhook from beginning to end', async () => {
    const dir = await machineDirectory('install-fetched')
    const [disk, late] = [join(dir, 'disk.qcow2'), join(dir, 'late.qcow2')]
    for (const file of [disk, late]) execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', file, '16G'])
    const untouched = await readFile(disk)
    const controller = ['-device', 'virtio-scsi-pci,id=scsi', '-drive', `if=none,id=late,format=qcow2,file=${late}`]
    await using inventory = await AnswerServer.listen()
    const hook = `webhook: { url: "${inventory.url}/installed", token: ${AnswerServer.TOKEN} }\n`
    const answers = answersFor(PASSWORD, 'rack-10', 'refuse').replace(
      'refuse }',
      'refuse, system: { serial: LATE, model: "QEMU*" } }',
    )
    inventory.answers = `${answers}${hook}`
    /** The controller detects its disk long after the system has booted. */
    const appears = async (appliance: Appliance) => {
      await appliance.waitForSerial(/Waiting up to a minute for the disk/, INSTALL_MS)
      await appliance.monitor('device_add', { driver: 'scsi-hd', bus: 'scsi.0', drive: 'late', serial: 'LATE' })
      await installed(appliance)
    }
    const shown = await fromMedium('install-fetched', disk, dir, controller, appears, {
      kernelArguments: [`limiquantix.answers=${inventory.url}/answers.yaml`],
    })
    expect(shown).toContain('ERASE /dev/sda')
    // It was there all the time, empty and large enough.
    expect((await readFile(disk)).equals(untouched)).toBe(true)
    expect(shown).toContain(`${inventory.url}/answers.yaml`)
    expect(shown).not.toContain(AnswerServer.TOKEN)
    expect(inventory.refused).toBe(0)
    const events = inventory.reports.map(({ event }) => event)
    expect(events[0]).toBe('started')
    expect(events.at(-1)).toBe('succeeded')
    expect(events.filter(event => event === 'progress').length).toBeGreaterThanOrEqual(10)
    expect(inventory.reports.at(-1)).toMatchObject({ hostName: 'rack-10', serial: 'LATE', percent: 100 })
    expect(JSON.stringify(inventory.reports)).not.toContain(PASSWORD)
  }, 1_200_000)
})

/** The same by a user, at the end of a serial line. */
describe.runIf(FULL)('an installation with questions', () => {
  const dialogue: readonly [question: RegExp, answer: string][] = [
    [/Disk to install on[\s\S]*Number \[1\]: $/, ''],
    [/Host name \[limiquantix\]: $/, 'by-hand'],
    [/Management network[\s\S]*Number: $/, '1'],
    [/VLAN, empty for untagged: $/, ''],
    [/Time zone[^\n]*: $/, ''],
    [/Password: $/, PASSWORD],
    [/Repeat: $/, PASSWORD],
    [/Encryption of state[\s\S]*Number: $/, '1'],
    [/When it is done[\s\S]*Number: $/, '2'],
    [/Type "install" to continue[^\n]*: $/, 'install'],
  ]
  it('stops in an orderly way at Ctrl-C, leaves nothing bootable, and asks again', async () => {
    const dir = await machineDirectory('install-stopped')
    const disk = join(dir, 'disk.qcow2')
    execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', disk, '16G'])
    const shown = await fromMedium('install-stopped', disk, dir, [], async appliance => {
      const terminal = serialTerminal(appliance)
      await talk(terminal, dialogue, INSTALL_MS)
      await appliance.waitForSerial(/Step 2 of/, INSTALL_MS)
      await terminal.type('\x03')
      const again = [
        [/Cancelled\. The disk is not bootable[\s\S]*Press Enter to start again\. $/, ''],
        [/Disk to install on[\s\S]*Number \[1\]: $/, ''],
      ] as const
      await talk(terminal, again, INSTALL_MS)
      // The stopped unit was this one, and the other console could install.
      const { stdout } = await appliance.shell.run(
        'systemctl show -P NRestarts limiquantix-installer-console@ttyS0; grep -c limiquantix-installing /proc/net/unix',
        60_000,
      )
      expect(stdout.trim().split(/\s+/)).toEqual(['0', '0'])
      await appliance.off()
    })
    expect(shown).not.toContain(PASSWORD)
  }, 1_200_000)

  it.each([
    ['CD', 'the serial console', 'NVMe', 'cd', serialTerminal, { disk: 'nvme', networkAdapter: 'e1000e' }],
    ['USB drive', 'the serial console', 'SATA', 'usb', serialTerminal, { disk: 'sata', networkAdapter: 'igb' }],
    ['USB drive', 'screen and keyboard', 'SAS', 'usb', screenTerminal, { disk: 'sas', networkAdapter: 'vmxnet3' }],
  ] as const)(
    'from a %s, at %s: asks, installs on %s, and the installed system boots',
    async (_, _where, _on, as, terminalOf, hardware) => {
      const dir = await machineDirectory('install-asked')
      const disk = join(dir, 'disk.qcow2')
      execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', disk, '16G'])
      // It powers off when it has finished, as selected, and only then.
      const use = async (appliance: Appliance) => {
        const terminal = terminalOf(appliance)
        if (terminalOf === serialTerminal) return await talk(terminal, dialogue, INSTALL_MS)
        await talk(terminal, [[/Number or name \[English \(US\)\]: $/, 'german']], INSTALL_MS)
        await talk(withGermanKeys(terminal), dialogue, INSTALL_MS)
      }
      expect(await fromMedium('install-asked', disk, dir, [], use, { as, hardware })).not.toContain(PASSWORD)
      // When the firmware cannot read the disk, QEMU passes it the kernel, which has to find the disk all the same.
      const extraArgs = hardware.disk === 'sas' ? ['-kernel', IMAGE_UKI] : []
      const machine = await EmulatedMachine.boot('install-asked', { disk, hardware, extraArgs })
      try {
        const api = await ApiClient.connect(machine.url, machine.fingerprint)
        await api.login(PASSWORD)
        expect((await machine.sh('hostname')).output.trim()).toBe('by-hand')
        const drivers = await machine.sh('readlink /sys/class/net/*/device/driver')
        expect(drivers.output).toContain(`/${hardware.networkAdapter}`)
        const layout = await machine.sh('cat /var/lib/limiquantix-etc/keyboard 2>/dev/null')
        expect(layout.output.trim()).toBe(terminalOf === screenTerminal ? 'de' : '')
      } finally {
        await machine.off()
      }
    },
    1_800_000,
  )
})

/** When the management network has a VLAN of its own, the host sends nothing on any other. */
describe.runIf(FULL)('an installation for a tagged network', () => {
  const VLAN = 20
  const CARDS = ['52:54:00:12:34:56', '52:54:00:12:34:57'] as const
  const second = [
    ...['-netdev', 'user,id=second,restrict=on'],
    ...['-device', `virtio-net-pci,netdev=second,romfile=,mac=${CARDS[1]}`],
  ]

  it('from a USB drive, with the named answer file, uses only its VLAN over its bond', async () => {
    const dir = await machineDirectory('install-tagged')
    const disk = join(dir, 'disk.qcow2')
    execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', disk, '16G'])
    const link = `vlan: ${VLAN}, bond: { mode: active-backup, cards: ["${CARDS.join('", "')}"] }`
    const answers = answersFor(PASSWORD, 'rack-20', 'refuse')
      .replace('static,', `static, ${link},`)
      .replace('refuse }', 'refuse, system: { maxSize: 20GB } }')
    // For data, according to the answer file.
    const large = join(dir, 'large.qcow2')
    execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', large, '64G'])
    const data = ['-drive', `if=none,id=large,format=qcow2,file=${large}`, '-device', 'nvme,drive=large,serial=LARGE']
    const medium = await answerMedium(dir, answers, 'rack-20.yaml')
    const kernelArguments = ['limiquantix.answers=/rack-20.yaml']
    const more = [...medium, ...second, ...data]
    const shown = await fromMedium('install-tagged', disk, dir, more, installed, { as: 'usb', kernelArguments })
    expect(shown).toContain('/rack-20.yaml on the medium LQX-ANSWERS')
    expect(shown).toContain(`VLAN ${VLAN}`)
    expect(shown).not.toContain(PASSWORD)

    const taps = ['uplink', 'second'].map(netdev => ({ netdev, file: join(dir, `${netdev}.pcap`) }))
    const [httpsPort] = await freePorts()
    await using host = await Appliance.start({
      dir,
      disk,
      accel: await chosenAccelerator(),
      httpsPort,
      memoryMiB: 2048,
      cpus: CPUS,
      debugShell: true,
      extraArgs: [
        ...second,
        ...taps.flatMap(({ netdev, file }) => [
          '-object',
          `filter-dump,id=tap-${netdev},netdev=${netdev},file=${file}`,
        ]),
      ],
    })
    await host.waitForSerial(/log in as admin/, INSTALL_MS)
    // No machine responds on that VLAN: the requests of the host count.
    const { stdout } = await host.shell.run(
      'ping -c 2 -W 1 10.0.2.2 >/dev/null; ip -c=never -4 -o addr show dev br-uplink; cat /sys/class/net/br-uplink/address /proc/uptime',
      60_000,
    )
    expect(stdout).toContain('inet 10.0.2.15/24')
    // DHCP on the untagged network would assign the same address.
    expect(stdout).not.toContain('dynamic')
    const { stdout: bond } = await host.shell.run('ovs-appctl bond/show bond-uplink', 60_000)
    // Both have a link. The one that got it later is only enabled after the bond's delay of three minutes.
    expect(bond.match(/may_enable: true/g), bond).toHaveLength(2)
    const [, mac, uptime] = /^(\S+)\n(\d+\.\d+) \S+$/m.exec(stdout.replaceAll('\r', '')) ?? []
    // Earlier requests of the firmware do not matter.
    const started = Date.now() / 1000 - Number(uptime)
    const heard = await Promise.all(taps.map(({ file }) => readFrames(file)))
    const frames = heard.flat().filter(({ at, from }) => at > started && from === mac)
    expect(frames.length).toBeGreaterThan(0)
    expect(frames.filter(({ vlan }) => vlan !== VLAN)).toEqual([])
  }, 1_800_000)
})
