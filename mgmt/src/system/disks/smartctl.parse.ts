import { z } from 'zod'

/** Some disks pack several numbers into the 48 bits of `value`; `string` contains them separately: `0 (16 0)`. */
const RawValue = z.object({ value: z.number(), string: z.string().optional() })

const Attribute = z.object({
  id: z.number(),
  name: z.string().default(''),
  value: z.number().optional(),
  raw: RawValue,
})

const Output = z.object({
  smartctl: z.object({
    exit_status: z.number(),
    messages: z.array(z.object({ string: z.string(), severity: z.string() })).default([]),
  }),
  local_time: z.object({ time_t: z.number() }).optional(),
  firmware_version: z.string().optional(),
  scsi_revision: z.string().optional(),
  smart_status: z.object({ passed: z.boolean() }).optional(),
  temperature: z.object({ current: z.number().optional() }).optional(),
  power_on_time: z.object({ hours: z.number().optional() }).optional(),
  ata_smart_attributes: z.object({ table: z.array(Attribute) }).optional(),
  nvme_smart_health_information_log: z
    .object({ percentage_used: z.number().optional(), media_errors: z.number().optional() })
    .optional(),
  rotation_rate: z.number().optional(),
  scsi_percentage_used_endurance_indicator: z.number().optional(),
  scsi_grown_defect_list: z.number().optional(),
})

export interface SmartReport {
  /** SMART self-assessment; null when not reported. */
  passed: boolean | null
  temperatureCelsius: number | null
  powerOnHours: number | null
  /** Used share of the rated lifetime of a flash disk; can exceed 100. */
  wearPercent: number | null
  /** Defective sectors: reallocated, pending and uncorrectable. */
  badSectors: number | null
  firmware: string | null
  /** Unix seconds. */
  at: number | null
  /** Why there is no report. */
  problem: string | null
}

/** Reallocated, pending, and uncorrectable sectors. */
const SECTORS = new Set([5, 197, 198])
/** The counter of an attribute: the first number in its text. */
const countOf = ({ value, string = '' }: z.infer<typeof RawValue>): number =>
  Number(/^\d+(?![\dA-Za-z])/.exec(string)?.[0] ?? value)
/** Bits of smartctl's exit code: invalid command line, device cannot be opened. */
const NO_REPORT = 0b11

/**
 * Attributes whose normalised value counts down from 100 as an SSD wears, the most telling first. Their numbers differ
 * between manufacturers, so they go by the names in smartctl's drive database.
 */
const LIFE_LEFT = [
  /^(Percent_Life(time)?_Remain(ing)?|Perc_Rated_Life_Remain|Remaining_Lifetime_Perc|SSD_Life_Left)$/,
  /^(Media_Wearout_Indicator|Wear_Leveling_Count)$/,
]

function ataWear(attributes: readonly z.infer<typeof Attribute>[] = []): number | null {
  const [left] = LIFE_LEFT.flatMap(pattern =>
    // SSDs that use such an attribute as a plain counter leave its normalised value at 0, or above 100.
    attributes.flatMap(({ name, value = 0 }) => (pattern.test(name) && value > 0 && value <= 100 ? value : [])),
  )
  return left === undefined ? null : 100 - left
}

/** Parses `smartctl --json --all`. Throws for other JSON. */
export function parseSmart(json: string): SmartReport {
  const output = Output.parse(JSON.parse(json))
  const { ata_smart_attributes: ata, nvme_smart_health_information_log: nvme } = output
  const sectors = ata?.table.filter(({ id }) => SECTORS.has(id)).map(({ raw }) => countOf(raw))
  const grown = output.scsi_grown_defect_list
  const passed = output.smart_status?.passed ?? null
  const silent = passed === null || (output.smartctl.exit_status & NO_REPORT) !== 0
  const [message] = output.smartctl.messages
  return {
    passed,
    temperatureCelsius: output.temperature?.current ?? null,
    powerOnHours: output.power_on_time?.hours ?? null,
    wearPercent:
      nvme?.percentage_used ??
      output.scsi_percentage_used_endurance_indicator ??
      (output.rotation_rate ? null : ataWear(ata?.table)),
    badSectors:
      sectors && sectors.length > 0
        ? sectors.reduce((sum, one) => sum + one, 0)
        : (grown ?? nvme?.media_errors ?? null),
    firmware: output.firmware_version ?? output.scsi_revision ?? null,
    at: output.local_time?.time_t ?? null,
    problem: silent ? (message?.string ?? 'The disk reports no health data') : null,
  }
}

const Identity = z.object({
  device: z.object({ protocol: z.string() }).optional(),
  model_name: z.string().optional(),
  scsi_model_name: z.string().optional(),
  serial_number: z.string().default(''),
  user_capacity: z.object({ bytes: z.number() }).optional(),
  rotation_rate: z.number().default(0),
})
const TRANSPORTS: Record<string, string> = { ATA: 'sata', SCSI: 'sas' }

/** Which disk a report is of, for one that the kernel does not list. */
export function parseIdentity(json: string) {
  const output = Identity.parse(JSON.parse(json))
  return {
    model: output.model_name ?? output.scsi_model_name ?? '',
    serial: output.serial_number,
    sizeBytes: output.user_capacity?.bytes ?? 0,
    rotational: output.rotation_rate > 0,
    transport: TRANSPORTS[output.device?.protocol ?? ''] ?? null,
  }
}
