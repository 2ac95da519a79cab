import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { COLLECTION_FILE, writeCollection } from '../../../automation/ansible/package.ts'
import { type Environment, fetchAutomationTools, Workspace } from './workspace.ts'

export interface ModuleResult extends Record<string, unknown> {
  changed?: boolean
  failed?: boolean
  msg?: string
  diff?: Record<'before' | 'after', Record<string, unknown>>
}

export class Ansible extends Workspace {
  private python: ChildProcessWithoutNullStreams | undefined

  /** Installs this archive of the collection, or that of the work tree. */
  static async open(env: Environment, archive?: Buffer): Promise<Ansible> {
    const ansible = new Ansible(await fetchAutomationTools(), env)
    if (archive) ansible.write(COLLECTION_FILE, archive)
    else await writeCollection(ansible.directory)
    await ansible.run('ansible-galaxy', ['collection', 'install', '--offline', COLLECTION_FILE])
    return ansible
  }

  /** Returns the output, and the number of tasks that have changed something. */
  async play(args: string[], env: Environment = {}): Promise<{ changed: number; output: string }> {
    const { output } = await this.run('ansible-playbook', args, env)
    return { changed: Number(/ changed=(\d+)/.exec(output)?.[1]), output }
  }

  /** Runs an installed module without a play, which takes a fraction of the time. */
  async module(name: string, options: object): Promise<ModuleResult> {
    this.write('options.json', JSON.stringify({ ANSIBLE_MODULE_ARGS: options }))
    if (this.python === undefined) {
      const env = { ...this.env, PYTHONPATH: this.path('.ansible/collections') }
      this.python = spawn('python', [join(import.meta.dirname, 'run_modules.py')], { cwd: this.directory, env })
      this.python.stderr.pipe(process.stderr)
    }
    this.python.stdin.write(`${name}\n`)
    await once(this.python.stdout, 'data')
    const output = readFileSync(this.path('result.json'), 'utf8')
    if (!output.trim().startsWith('{')) throw new Error(`${name}: ${output}`)
    return JSON.parse(output)
  }

  override [Symbol.dispose](): void {
    this.python?.stdin.end()
    super[Symbol.dispose]()
  }

  async inventory(file: string, env: Environment = {}) {
    const { stdout } = await this.run('ansible-inventory', ['-i', file, '--list'], {
      ...env,
      ANSIBLE_INVENTORY_UNPARSED_FAILED: '1',
    })
    return JSON.parse(stdout, (_, value) => value?.__ansible_unsafe ?? value)
  }
}
