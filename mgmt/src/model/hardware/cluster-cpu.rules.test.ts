import { expect, test } from 'vitest'
import {
  clusterCpuOf,
  cpuBaselinesOf,
  explainCpuBaselines,
  isSameForGuests,
  whyCpuCannotContinue,
} from './cluster-cpu.rules.ts'

const host = (name: string, vendor: string, model: string, features: string, missing: string[] = []) => ({
  name,
  version: '2.0.0',
  guestCpu: { vendor, model, features: features.split(' '), missing },
})
const NEW = host('alpha', 'Intel', 'SapphireRapids', 'aes pcid avx512f amx-tile mds-no')
const OLD = host('bravo', 'Intel', 'Skylake-Server', 'aes pcid avx512f mpx', ['hle'])
const AMD = host('charlie', 'AMD', 'EPYC', 'aes sse4a')
const SILENT = { name: 'delta', version: '2.0.0' }

test('every host of a manufacturer starts a VM with the same features, under the name of the oldest', () => {
  const common = { model: 'Skylake-Server', features: ['aes', 'pcid', 'avx512f'] }
  expect(clusterCpuOf(NEW, [OLD, AMD, SILENT])).toEqual({ ...common, disabled: ['amx-tile', 'mds-no', 'mpx', 'hle'] })
  expect(clusterCpuOf(OLD, [NEW, AMD])).toEqual({ ...common, disabled: ['mpx', 'hle'] })
  expect(clusterCpuOf(AMD, [NEW, OLD])).toEqual({ model: 'EPYC', features: ['aes', 'sse4a'], disabled: [] })
})

test('a witness limits nothing', () => {
  expect(clusterCpuOf(NEW, [{ ...OLD, isWitness: true }]).features).toEqual(NEW.guestCpu.features)
})

test('a host with another version limits the features, but contributes no names', () => {
  expect(clusterCpuOf(NEW, [{ ...OLD, version: '3.0.0' }])).toEqual({
    model: 'SapphireRapids',
    features: ['aes', 'pcid', 'avx512f'],
    disabled: ['amx-tile', 'mds-no'],
  })
})

test('the baseline is the default from two hosts on, and is explained', () => {
  expect(cpuBaselinesOf([NEW, SILENT])).toEqual([])
  expect(explainCpuBaselines(cpuBaselinesOf([NEW, OLD, AMD]))).toMatch(
    /^CPU baseline: EPYC on AMD; Skylake-Server on Intel, limited by bravo\. /,
  )
})

test('a running guest needs its manufacturer and its features', () => {
  const why = (used: string[] | undefined, to = OLD) => whyCpuCannotContinue(used, NEW.guestCpu, to.guestCpu)
  expect(why(['aes'], AMD)).toBe('has a CPU from AMD, and the VM is running on one from Intel')
  expect(why(['aes', 'mds-no'])).toBe('lacks CPU features that the running VM uses: mds-no')
  expect(why(undefined)).toMatch(/: amx-tile, mds-no$/)
  // QEMU derives this one from the topology.
  expect(why(['aes', 'ht'])).toBeUndefined()
})

test('another part number is the same CPU for a guest, unless a trait differs or is unknown', () => {
  const guestCpu = { vendor: 'Intel', model: 'SapphireRapids', features: ['avx2', 'amx-tile'], missing: [] }
  const gold = { model: 'Xeon Gold 6530', family: 6, addressBits: 52, guestCpu }
  const others = [
    { guestCpu: { ...guestCpu, features: ['amx-tile', 'avx2'] } },
    { guestCpu: { ...guestCpu, features: ['avx2', 'amx-tile', 'la57'] } },
    { guestCpu: undefined },
    { addressBits: 46 },
    { family: 19 },
  ]
  const results = others.map(other => isSameForGuests(gold, { ...gold, model: 'Xeon w7-3465X', ...other }))
  expect(results).toEqual([true, false, false, false, false])
  expect(isSameForGuests({ model: 'a' }, { model: 'b' })).toBe(false)
})
