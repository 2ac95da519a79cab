import { describe, expect, it } from 'vitest'
import {
  explainPreset,
  type Platform,
  type PresetFor,
  presetGrowth,
  presetPlatform,
  presetSecurity,
  whyHostCannotRun,
} from './presets.rules.ts'

const platform = (firmware: Platform['firmware'], hardwareVirtualisation: boolean): Platform => ({
  firmware,
  hardwareVirtualisation,
})
const [FAST, BIOS] = [platform('uefi', true), platform('bios', true)]
const EMULATED = platform('uefi', false)

describe('the platform of a new VM', () => {
  it.each<[string, PresetFor, Platform]>([
    ['hardware', { virtualisation: 'hardware' }, FAST],
    ['an emulator', { virtualisation: 'emulated' }, BIOS],
    ['no virtualisation', { virtualisation: 'none' }, EMULATED],
    ['hardware, with an image for BIOS', { virtualisation: 'hardware', bootFirmware: ['bios'] }, BIOS],
    ['hardware, with an image that starts nothing', { virtualisation: 'hardware', bootFirmware: [] }, FAST],
    ['an emulator, with an image for both', { virtualisation: 'emulated', bootFirmware: ['uefi', 'bios'] }, BIOS],
    ['an emulator, with an image for UEFI', { virtualisation: 'emulated', bootFirmware: ['uefi'] }, EMULATED],
    ['nothing, with an image for BIOS', { virtualisation: 'none', bootFirmware: ['bios'] }, platform('bios', false)],
  ])('is preset for a host with %s', (_, preset, expected) => {
    const chosen = presetPlatform({}, preset)
    expect(chosen).toEqual(expected)
    expect(whyHostCannotRun(chosen, preset.virtualisation)).toBeUndefined()
    const unusual = [chosen.firmware === 'bios', !chosen.hardwareVirtualisation].filter(Boolean)
    expect(explainPreset(chosen, preset)).toHaveLength(unusual.length)
  })

  it("respects the user's choices, and gives up the other defaults for them", () => {
    const host = { virtualisation: 'emulated' } as const
    expect(presetPlatform({ firmware: 'uefi' }, host)).toEqual(EMULATED)
    expect(presetPlatform({ hardwareVirtualisation: true }, host)).toEqual(BIOS)
    expect(presetPlatform({ hardwareVirtualisation: false }, host)).toEqual(EMULATED)
    expect(presetPlatform({ firmware: 'bios' }, { virtualisation: 'hardware', bootFirmware: ['uefi'] })).toEqual(BIOS)
  })

  it('gives Windows no hardware virtualisation in an emulator', () => {
    const host = { virtualisation: 'emulated', guestType: 'windows' } as const
    expect(presetPlatform({}, host)).toEqual(EMULATED)
    expect(whyHostCannotRun({ ...BIOS, guestType: 'windows' }, 'emulated')).toMatch(/Windows/)
  })

  it('is refused where it would crash the host', () => {
    const both = presetPlatform(FAST, { virtualisation: 'emulated' })
    expect(both).toEqual(FAST)
    expect(whyHostCannotRun(both, 'emulated')).toMatch(/BIOS/)
    expect(whyHostCannotRun(both, 'hardware')).toBeUndefined()
  })
})

it('new Linux VMs can grow, their memory from 1 GiB on', () => {
  const growth = (cpus: number, memoryMiB: number) => presetGrowth({ guestType: 'linux', cpus, memoryMiB })
  expect(growth(1, 512)).toEqual({ maxCpus: 8 })
  expect(growth(16, 32_768)).toEqual({ maxCpus: 32, maxMemoryMiB: 65_536 })
  expect(presetGrowth({ guestType: 'windows', cpus: 2, memoryMiB: 4096 })).toEqual({})
})

it('Windows gets the TPM and Secure Boot that it requires, with UEFI firmware', () => {
  expect(presetSecurity({ guestType: 'windows', firmware: 'uefi' })).toEqual({ tpm: true, secureBoot: true })
  expect(presetSecurity({ guestType: 'windows', firmware: 'bios' })).toEqual({})
  expect(presetSecurity({ guestType: 'linux', firmware: 'uefi' })).toEqual({})
})
