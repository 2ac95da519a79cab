import { expect, it } from 'vitest'
import { parseKernelLog } from './kernel-log.parse.ts'
import { checkMachine, type Machine } from './machine.rules.ts'
import { anonymise } from './report.rules.ts'
import { SIM_MACHINE } from './self-test.driver.sim.ts'

const health = {
  passed: true,
  temperatureCelsius: 30,
  powerOnHours: 1,
  wearPercent: 1,
  badSectors: 0,
  checkedAt: null,
  problem: null,
}
const disk = { name: 'sda', rotational: false, health }
const SOUND: Machine = {
  ...SIM_MACHINE,
  virtualisation: 'hardware',
  live: false,
  pci: [{ iommuGroup: 0 }],
  disks: [disk],
}
const watchdog = {
  identity: 'HPE iLO2+ HW Watchdog Timer',
  timeoutSeconds: 10,
  pretimeoutSeconds: 0,
  isAlarmOnly: false,
}

const FAULTS: [check: string, status: string, fault: Partial<Machine>][] = [
  ['virtualisation', 'failed', { virtualisation: 'none' }],
  ['virtualisation', 'warning', { virtualisation: 'emulated' }],
  ['drivers', 'failed', { driverless: ['Realtek [10ec:8127] at 0000:02:00.0'] }],
  [
    'device-firmware',
    'warning',
    {
      kernelLog: parseKernelLog(
        'r8169 0000:02:00.0: Direct firmware load for rtl_nic/rtl8125d-1.fw failed with error -2',
      ),
    },
  ],
  ['iommu', 'warning', { pci: [{ iommuGroup: null }] }],
  ['clock-source', 'warning', { clockSource: 'hpet' }],
  ['cpu-frequency', 'warning', { scaling: { driver: 'acpi-cpufreq', governor: 'powersave' } }],
  ['mitigations', 'warning', { vulnerabilities: { gather_data_sampling: 'Vulnerable: No microcode' } }],
  ['watchdog', 'failed', { watchdogs: [{ ...watchdog, pretimeoutSeconds: 9 }] }],
  [
    'watchdog',
    'warning',
    {
      watchdogs: [
        { ...watchdog, isAlarmOnly: true },
        { ...watchdog, identity: 'Software Watchdog' },
      ],
    },
  ],
  ['tpm', 'warning', { tpmVersion: '1' }],
  ['secure-boot', 'warning', { hasSecureBoot: false }],
  ['sensors', 'failed', { bmcSensors: [{ name: 'PS2 Status', status: 'critical', reading: 'Failure detected' }] }],
  ['sensors', 'warning', { bmcSensors: null }],
  ['memory', 'failed', { memoryErrors: [{ label: 'DIMM A1', corrected: 0, uncorrected: 1 }] }],
  ['memory', 'warning', { memoryErrors: [{ label: 'DIMM A1', corrected: 3, uncorrected: 0 }] }],
  ['crashes', 'warning', { crashRecords: 1 }],
  ['disk-health', 'failed', { disks: [disk, { ...disk, health: { ...health, passed: false } }] }],
  ['sector-sizes', 'failed', { kernelLog: parseKernelLog('sd 0:0:1:0: [sdb] Unsupported sector size 520.') }],
  ['write-latency', 'warning', { syncMs: 25 }],
  ['write-latency', 'failed', { syncMs: null }],
]

const notPassed = (change: Partial<Machine>) =>
  checkMachine({ ...SOUND, ...change }).filter(({ status }) => status !== 'passed')

it('a sound server passes every check, and each check has a fault below', () => {
  expect(notPassed({})).toEqual([])
  expect(new Set(FAULTS.map(([name]) => name))).toEqual(new Set(checkMachine(SOUND).map(({ name }) => name)))
})

it.each(FAULTS)('%s can end as %s, with a remedy', (name, status, fault) => {
  expect(notPassed(fault)).toMatchObject([{ name, status, remedy: expect.any(String) }])
})

it('what the machine does not report is skipped, and never passes', () => {
  const silent = notPassed({ kernelLog: parseKernelLog(''), bmcSensors: [], memoryErrors: [], disks: [], live: true })
  const names = ['device-firmware', 'sensors', 'memory', 'disk-health', 'sector-sizes', 'write-latency']
  expect(silent).toMatchObject(names.map(name => ({ name, status: 'skipped' })))
})

it('messages lose addresses, ids and names, and keep PCI ids', () => {
  const identifiers = [
    '192.0.2.7',
    'fd00::1',
    '2001:db8:0:1:2:3:4:5',
    '52:54:00:AB:cd:01',
    'enx525400abcd01',
    '01900000-0000-7000-8000-000000000001',
    'db.example.org',
    'S/N(1)',
  ]
  const kept = '[10ec:8127] at 0000:02:00.0 sdb'
  expect(anonymise([...identifiers, kept].join(' '), ['db', 'db.example.org', 'S/N(1)', ''])).toBe(
    `${'[removed] '.repeat(identifiers.length)}${kept}`,
  )
})
