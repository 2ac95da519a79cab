import { z } from 'zod'

/** The output of `lvm fullreport`, with sizes in bytes. Only the requested fields are read. */

export interface LogicalVolume {
  name: string
  sizeBytes: number
  /** The thin pool that provides its space. */
  pool: string | undefined
  isThinPool: boolean
  /** A thin pool that allocates chunks with their old content. */
  skipsZeroing?: boolean
  /** Percent in use; undefined while it is not active. */
  dataPercent: number | undefined
  /** Of a thin pool. */
  metadataPercent: number | undefined
  /** Of a thin pool; 0 for others. */
  metadataBytes: number
  /** A program has it open. */
  isOpen: boolean
  /** This host has a device for it. */
  isActive: boolean
  tags: string[]
  /** `failed`, `out_of_data`, `metadata_read_only` …; empty when there is no problem. */
  health: string
}

export interface VolumeGroup {
  name: string
  sizeBytes: number
  freeBytes: number
  extentBytes: number
  tags: string[]
  /** Missing disks of the group. */
  missingDisks: number
  disks: { path: string; sizeBytes: number }[]
  volumes: LogicalVolume[]
}

/** The fields of `fullreport`, by its sections. It requires some for each section, so the last two are not used. */
export const FIELDS = {
  vg: 'vg_name,vg_size,vg_free,vg_extent_size,vg_tags,vg_missing_pv_count',
  pv: 'pv_name,pv_size',
  lv: 'lv_name,lv_size,pool_lv,lv_layout,lv_attr,data_percent,lv_metadata_size,metadata_percent,lv_device_open,lv_active,lv_tags,lv_health_status',
  pvseg: 'pvseg_start',
  seg: 'seg_start',
}

const tagsIn = (text: string) => text.split(',').filter(tag => tag !== '')

const Bytes = z.coerce.number()
const Percent = z.string().transform(text => (text === '' ? undefined : Number(text)))

const Report = z.object({
  report: z.array(
    z.object({
      vg: z
        .array(
          z.object({
            vg_name: z.string(),
            vg_size: Bytes,
            vg_free: Bytes,
            vg_extent_size: Bytes,
            vg_tags: z.string(),
            vg_missing_pv_count: z.coerce.number(),
          }),
        )
        .default([]),
      pv: z.array(z.object({ pv_name: z.string(), pv_size: Bytes })).default([]),
      lv: z
        .array(
          z.object({
            lv_name: z.string(),
            lv_size: Bytes,
            pool_lv: z.string(),
            lv_layout: z.string(),
            lv_attr: z.string().default(''),
            data_percent: Percent,
            metadata_percent: Percent,
            lv_metadata_size: Bytes,
            lv_device_open: z.string(),
            lv_active: z.string().default(''),
            lv_tags: z.string().default(''),
            lv_health_status: z.string(),
          }),
        )
        .default([]),
    }),
  ),
})

/** Disks without a group have a report of their own, without a name. */
export function parseReport(json: string): VolumeGroup[] {
  return Report.parse(JSON.parse(json)).report.flatMap(({ vg: [group], pv, lv }) =>
    group === undefined || group.vg_name === ''
      ? []
      : {
          name: group.vg_name,
          sizeBytes: group.vg_size,
          freeBytes: group.vg_free,
          extentBytes: group.vg_extent_size,
          tags: tagsIn(group.vg_tags),
          missingDisks: group.vg_missing_pv_count,
          disks: pv.map(disk => ({ path: disk.pv_name, sizeBytes: disk.pv_size })),
          volumes: lv.map(volume => ({
            name: volume.lv_name,
            sizeBytes: volume.lv_size,
            pool: volume.pool_lv || undefined,
            isThinPool: volume.lv_layout.split(',').includes('pool') && volume.lv_layout.includes('thin'),
            // The first attribute is the type, the eighth says whether new chunks are zeroed (lvs(8)).
            skipsZeroing: /^t.{6}-/.test(volume.lv_attr),
            dataPercent: volume.data_percent,
            metadataPercent: volume.metadata_percent,
            metadataBytes: volume.lv_metadata_size,
            isOpen: volume.lv_device_open === 'open',
            isActive: volume.lv_active === 'active',
            tags: tagsIn(volume.lv_tags),
            health: volume.lv_health_status,
          })),
        },
  )
}
