import type { BmcSensor, MemoryErrors } from './component-health.schema.ts'
import type { InventoryDisk, TemperatureSensor } from './inventory.schema.ts'

type Judgement = { tone: 'ok' | 'warn' | 'bad' | 'neutral'; label: string }

/** Temperatures above which disks of each type wear faster. */
const WARM = { rotating: 55, flash: 70 }
const WORN_PERCENT = 90

/** The most serious finding in a disk's health report. */
export function judgeDisk({ rotational, health }: Pick<InventoryDisk, 'rotational' | 'health'>): Judgement {
  const { passed, badSectors, wearPercent, temperatureCelsius } = health
  if (passed === false) return { tone: 'bad', label: 'Failing' }
  if (badSectors !== null && badSectors > 0) return { tone: 'warn', label: `${badSectors} bad sectors` }
  if (wearPercent !== null && wearPercent >= WORN_PERCENT) return { tone: 'warn', label: `${wearPercent} % wear` }
  const limit = rotational ? WARM.rotating : WARM.flash
  if (temperatureCelsius !== null && temperatureCelsius >= limit) return { tone: 'warn', label: 'Too hot' }
  return passed === true ? { tone: 'ok', label: 'Healthy' } : { tone: 'neutral', label: 'Not reported' }
}

export function judgeSensor({ celsius, highCelsius, criticalCelsius }: TemperatureSensor): Judgement {
  if (criticalCelsius !== null && celsius >= criticalCelsius) return { tone: 'bad', label: 'Critical' }
  if (highCelsius !== null && highCelsius > 0 && celsius >= highCelsius) return { tone: 'warn', label: 'Too hot' }
  return { tone: 'ok', label: 'Normal' }
}

export const SENSOR_KINDS: Record<BmcSensor['kind'], string> = {
  power: 'Power supply',
  fan: 'Fan',
  temperature: 'Temperature',
  voltage: 'Voltage',
  memory: 'Memory',
  disk: 'Disk',
  other: 'Hardware',
}

/** A healthy module has a corrected error now and then. */
const MANY_CORRECTED = 25

export function judgeMemory({ corrected, uncorrected }: MemoryErrors): Judgement {
  const errors = (count: number, kind: string) => `${count} ${kind} ${count === 1 ? 'error' : 'errors'}`
  if (uncorrected > 0) return { tone: 'bad', label: errors(uncorrected, 'uncorrected') }
  return { tone: corrected >= MANY_CORRECTED ? 'warn' : 'ok', label: errors(corrected, 'corrected') }
}
