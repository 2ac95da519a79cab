import type { ResourceRef } from '../api/common.schema.ts'
import type { Kind, StoredRecord } from '../kinds/declarations.ts'
import type { Loss, LossKind } from './loss.schema.ts'

/** A resource as a commit leaves it, or as an operation intends to. */
export interface Change {
  readonly kind: Kind
  readonly id: string
  /** The whole record, or without its `id` only the fields that change; undefined when it is deleted. */
  readonly record: Partial<StoredRecord<unknown>> | undefined
  /** The resource of the same kind that a new one is a copy of. */
  readonly copyOf?: string
}

/** Knows what protects VMs. The feature `protection` implements it. */
export interface Judge {
  lossesOf(changes: readonly Change[]): Loss[]
  /** The name of the VM that is, or has, this resource, if its setting `protected` forbids discarding its data. */
  protectedVmOf(resource: ResourceRef): string | undefined
  /** The protections that a request gives up by asking for exactly that. */
  namedBy(collection: string, body: unknown): LossKind[]
  /** Called after a commit, so that the next one is judged against it. */
  committed(changes: readonly Change[]): void
  /** A task commits losses that its request has not accepted. It throws in the simulator. */
  overlooked(task: string, losses: readonly Loss[]): void
}
