import type { Readable } from 'node:stream'
import { setTimeout as pause } from 'node:timers/promises'
import type { Command } from 'commander'
import { isValues, type Values } from '../commands/values.ts'
import { table } from './format.ts'
import { Session } from './session.ts'
import { print, say } from './terminal.ts'

/** The Server-Sent Events of one connection, until it ends for any reason. */
async function* framesOf(stream: Readable): AsyncGenerator<{ id?: string; event?: string; data?: string }> {
  let rest = ''
  try {
    for await (const text of stream.setEncoding('utf8')) {
      const frames = (rest + text).split('\n\n')
      rest = frames.pop() ?? ''
      for (const frame of frames) yield Object.fromEntries(frame.split('\n').map(line => line.split(/: ?(.*)/s, 2)))
    }
  } catch {
    // The caller reconnects.
  }
}

/** Prints a stream until the user interrupts it, or until the host refuses to continue it. */
export async function printEvents(
  { client, options }: Session,
  path: string,
  query: Values,
  lineOf: (item: Values) => string,
): Promise<never> {
  const headers: Record<string, string> = {}
  for (;;) {
    for await (const { id, event, data } of framesOf(await client.stream('GET', path, { query, headers }))) {
      if (id) headers['last-event-id'] = id
      if (event === 'ready') say('Waiting for events. Press Ctrl+C to stop.')
      else if (event === 'lost') say('Some events were missed.')
      else if (data) print(options.json ? data : lineOf(JSON.parse(data)))
    }
    say('The connection ended. Reconnecting.')
    await pause(1_000)
  }
}

export function eventsCommand(command: Command): void {
  const columnsOf = ({ task }: Values) =>
    isValues(task) ? ['at', 'type', 'task.id', 'task.status', 'task.title'] : ['at', 'kind', 'id', 'change']
  command.action(() => printEvents(new Session(command), '/events', {}, item => table([item], columnsOf(item), false)))
}

export function watchCommand(command: Command): void {
  command
    .description('Wait for a task, and show its progress')
    .argument('<task>')
    .action(async (id: string) => {
      const session = new Session(command)
      const task = await session.follow(id)
      if (session.options.json) session.show(task)
    })
}
