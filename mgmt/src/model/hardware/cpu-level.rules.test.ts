import { describe, expect, it } from 'vitest'
import { commonCpuLevel, explainCpuLevel, type HostCpu, neededCpuLevel, presetCpuModel } from './cpu-level.rules.ts'

const hosts = (...levels: (number | undefined)[]): HostCpu[] =>
  levels.map((cpuLevel, index) => ({ name: ['alpha', 'bravo', 'charlie'][index] ?? '', cpuLevel }))

describe('the processor model of a new VM', () => {
  it.each<[string, HostCpu[], string | undefined]>([
    ['that of a single host', hosts(4), undefined],
    ['the highest that all have', hosts(4, 2, 3), 'x86-64-v2'],
    ['at most level 3', hosts(4, 4), 'x86-64-v3'],
    ['that of the host while one has not reported its level', hosts(4, undefined), undefined],
    ['that of the host when there is no model for the level', hosts(3, 1), undefined],
  ])('is %s', (_, all, expected) => {
    const common = commonCpuLevel(all)
    const preset = presetCpuModel(common, { hardwareVirtualisation: true })
    expect(preset.cpuModel).toBe(expected)
    for (const { cpuLevel = 0 } of all) expect(neededCpuLevel(preset)).toBeLessThanOrEqual(cpuLevel)
    expect(presetCpuModel(common, { hardwareVirtualisation: false })).toEqual({})
  })

  it('is explained, with the hosts that limit it', () => {
    expect(explainCpuLevel(hosts(3, 3))).toBe('CPU baseline: x86-64-v3. New VMs use it, so they can run on any host.')
    expect(explainCpuLevel(hosts(4, 2, 2))).toBe(
      'CPU baseline: x86-64-v2, limited by bravo and charlie. New VMs use it, so they can run on any host.',
    )
    expect(explainCpuLevel(hosts(4, 4))).toMatch(/baseline: x86-64-v4\. New VMs use x86-64-v3, so/)
    expect(explainCpuLevel(hosts(1, 4))).toMatch(/x86-64-v1, limited by alpha\. New VMs use the CPU model/)
    expect([explainCpuLevel(hosts(4)), explainCpuLevel(hosts(4, undefined))]).toEqual([undefined, undefined])
  })
})

it('an emulated processor is the same on all hosts', () => {
  const cpuModel = 'x86-64-v3'
  expect([neededCpuLevel({ cpuModel }), neededCpuLevel({ cpuModel, hardwareVirtualisation: false })]).toEqual([3, 0])
})
