import { execFileSync, spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePort } from '../../mgmt/src/testing/ports.ts'
import { fetchIpmiSimulator } from './ipmi-server.ts'
import { until } from './wait.ts'

/** Discrete sensors, with their numbers from IPMI 2.0: a good power supply, one without input, and a lost fan. */
const SENSORS = [
  { name: 'PS1 Status', entity: 10, type: 0x08, readingType: 0x6f, states: [0] },
  { name: 'PS2 Status', entity: 10, type: 0x08, readingType: 0x6f, states: [0, 3] },
  { name: 'Fan Redundancy', entity: 7, type: 0x04, readingType: 0x0b, states: [1] },
]

/** The commands of the simulator that add a sensor with its compact sensor record. */
function commandsOf({ name, entity, type, readingType, states }: (typeof SENSORS)[number], index: number): string[] {
  const number = index + 1
  const identity = [0x20, 0, number, entity, number, 0x67, 0x40, type, readingType]
  const masksAndUnits = [0xff, 0, 0xff, 0, 0xff, 0, 0xc0, ...Buffer.alloc(10)]
  const record = [...identity, ...masksAndUnits, 0xc0 | name.length, ...Buffer.from(name)]
  const noEvents = Array(4).fill('0'.repeat(15)).join(' ')
  return [
    `sensor_add 0x20 0 ${number} ${type} ${readingType}`,
    `sensor_set_event_support 0x20 0 ${number} enable scanning per-state ${noEvents}`,
    ...states.map(state => `sensor_set_bit 0x20 0 ${number} ${state} 1 0`),
    `main_sdr_add 0x20 ${[number, 0, 0x51, 2, record.length, ...record].join(' ')}`,
  ]
}

/** OpenIPMI's `ipmi_sim` as the BMC of the emulated machine that is started with `qemuArguments`. */
export async function startBmcWithFaults(directory: string) {
  const port = await freePort()
  const [config, commands] = [join(directory, 'bmc.conf'), join(directory, 'bmc.emu')]
  writeFileSync(config, `name "bmc"\nset_working_mc 0x20\nserial 15 127.0.0.1 ${port} codec VM\n`)
  const controller = ['mc_setbmc 0x20', 'mc_add 0x20 0 no-device-sdrs 1 1 0 0x83 0 0']
  writeFileSync(commands, [...controller, ...SENSORS.flatMap(commandsOf), 'mc_enable 0x20', ''].join('\n'))

  const root = fetchIpmiSimulator()
  const env = { ...process.env, LD_LIBRARY_PATH: join(root, 'usr/lib/x86_64-linux-gnu') }
  const args = ['-c', config, '-f', commands, '-s', directory, '-n']
  const child = spawn(join(root, 'usr/bin/ipmi_sim'), args, { env, stdio: ['ignore', 'ignore', 'inherit'] })
  const listens = () => execFileSync('ss', ['-Hltn', `sport = :${port}`], { encoding: 'utf8' }) !== ''
  await until('ipmi_sim listens', listens, { deadlineMs: 60_000 })
  return {
    qemuArguments: [
      // It then connects in the background. QEMU crashes if the BMC is connected before its interface exists.
      ...['-chardev', `socket,id=ipmi,host=127.0.0.1,port=${port},reconnect-ms=1000`],
      ...['-device', 'ipmi-bmc-extern,id=bmc,chardev=ipmi', '-device', 'isa-ipmi-kcs,bmc=bmc'],
    ],
    stop: () => child.kill('SIGKILL'),
  }
}
