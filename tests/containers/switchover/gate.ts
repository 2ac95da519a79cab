import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { expect } from 'vitest'
import { type Container, SHARED } from '../lab/container.ts'

/** The phases of a migration, as procedures of libvirt's protocol. Prepare and Finish run on the target host. */
const PROCEDURES = { Begin: 302, Prepare: 303, Perform: 305, Finish: 306, Confirm: 307 }
export type Moment = `${'before' | 'after'} ${keyof typeof PROCEDURES}`

/** A message begins with its length, program, version and procedure. */
const PROCEDURE_AT = 12
const SOCKET = '/run/libvirt/libvirt-sock'

/** Stands in front of libvirtd on each host, to stop a migration at an exact moment. */
export class Gate {
  #hold: { moment: Moment; released: Promise<void> } | undefined

  async install(host: Container): Promise<void> {
    const [front, back] = [`${host.name}.gate`, `${host.name}.libvirt`]
    const server = createServer({ allowHalfOpen: true }, client => {
      const libvirtd = connect(join(SHARED, back))
      this.#pass(client, libvirtd, 'before')
      this.#pass(libvirtd, client, 'after')
    })
    await once(server.listen(join(SHARED, front)).unref(), 'listening')
    const proxy = `/usr/lib/systemd/systemd-socket-proxyd ${SOCKET}.real`
    const steps = [
      `ln ${SOCKET} ${SOCKET}.real`,
      `systemd-run --socket-property=ListenStream=/lab/shared/${back} ${proxy}`,
      `ln -sf /lab/shared/${front} ${SOCKET}`,
    ]
    expect(await host.sh(steps.join(' && '))).toMatchObject({ code: 0 })
  }

  /** Holds the next such call or response back. It is delivered on release, even if its sender has gone. */
  holdAt(moment: Moment): { isReached(): boolean; release(): void } {
    const { promise: released, resolve: release } = Promise.withResolvers<void>()
    const hold = { moment, released }
    this.#hold = hold
    return { isReached: () => this.#hold !== hold, release }
  }

  #pass(from: Socket, to: Socket, when: 'before' | 'after'): void {
    let [pending, queue] = [Buffer.alloc(0), Promise.resolve()]
    const deliver = async (message: Buffer) => {
      const [phase] = Object.entries(PROCEDURES).find(([, id]) => id === message.readUInt32BE(PROCEDURE_AT)) ?? []
      if (this.#hold?.moment === `${when} ${phase}`) {
        const { released } = this.#hold
        this.#hold = undefined
        await released
      }
      to.write(message)
    }
    from.on('data', (chunk: Buffer) => {
      pending = Buffer.concat([pending, chunk])
      while (pending.length > PROCEDURE_AT && pending.length >= pending.readUInt32BE()) {
        const message = pending.subarray(0, pending.readUInt32BE())
        pending = pending.subarray(message.length)
        queue = queue.then(() => deliver(message))
      }
    })
    for (const event of ['end', 'error']) from.on(event, () => void queue.then(() => to.destroySoon()))
  }
}
