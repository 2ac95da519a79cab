import { z } from 'zod'

const Triple = z.tuple([z.number(), z.number(), z.number()])

const Place = z.strictObject({
  /** Bus, slot and function. */
  pci: Triple.optional(),
  /** Controller, target and unit. */
  drive: Triple.optional(),
  /** Of a disk or CD drive: its bus, and its name in the definition. */
  bus: z.string().optional(),
  name: z.string().optional(),
})
export type Place = z.infer<typeof Place>

const Controller = Place.extend({
  type: z.string(),
  index: z.number(),
  model: z.string().optional(),
  alias: z.string().optional(),
})

/** The machine type and device addresses that the hypervisor assigned, which could differ in a new definition. */
export const Layout = z.strictObject({
  /** With its version: `pc-q35-10.0`. */
  machine: z.string(),
  /** The highest index of its PCI controllers. Those that are not in `controllers` are root ports. */
  lastPort: z.number(),
  controllers: z.array(Controller),
  /** By alias, or by element name for devices that a VM has once. */
  devices: z.record(z.string(), Place),
})
export type Layout = z.infer<typeof Layout>
