import { join } from 'node:path'
import type { Start } from './host.child.ts'
import { type Inventory, takeInventory } from './inventory.ts'
import type { Moment } from './mortal.ts'
import type { Operation } from './operations.ts'
import { MortalService } from './service.ts'

/** Where a host is, and the packed `host.child.ts`. */
export interface Place {
  program: string
  env: Record<string, string>
  home: string
}

/** A host whose service is killed and started again. */
export class KilledHost {
  private readonly place: Place
  private service: MortalService
  /** How many steps each kind of operation takes. */
  private readonly lengths = new Map<string, number>()

  private constructor(place: Place) {
    this.place = place
    this.service = new MortalService(place.program, place.home, place.env)
  }

  static async start(place: Place): Promise<KilledHost> {
    const host = new KilledHost(place)
    await host.service.response()
    return host
  }

  /** Kills the service if it still lives, and starts the next one. Returns how many of its commits were refused. */
  async restart(how?: Start): Promise<number> {
    await this.service.kill()
    this.service = new MortalService(this.place.program, this.place.home, this.place.env, how)
    return (await this.service.response())?.refusedCommits ?? 0
  }

  /** With a moment, the service dies during the operation, unless that is over before. */
  async perform(operation: Operation, moment?: Moment): Promise<void> {
    const path = 'file' in operation && operation.file ? { file: join(this.place.home, operation.file) } : {}
    const steps = (await this.service.request({ operation: { ...operation, ...path }, moment }))?.steps
    if (steps !== undefined) this.lengths.set(operation.kind, steps)
  }

  lengthOf({ kind }: Operation): number {
    return this.lengths.get(kind) ?? 60
  }

  /** Once the workers of the service are idle, records, definitions and files have to agree. */
  async inventory(): Promise<Inventory> {
    const report = (await this.service.request('report'))?.report
    if (report === undefined) throw new Error('the service has ended')
    const found = await takeInventory(this.place.home, report)
    if ('wrong' in found) throw new Error(found.wrong.join('\n'))
    return found
  }

  /** The end of the service's log. */
  get log(): string {
    return this.service.log.join('\n')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.service.kill()
  }
}
