import { z } from 'zod'

/** The name of a disk in /dev/disk/by-id. */
export const DiskId = z
  .string()
  .regex(/^[A-Za-z0-9][A-Za-z0-9._:+@=-]*$/)
  .max(255)
