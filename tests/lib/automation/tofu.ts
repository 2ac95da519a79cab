import { cpSync, readFileSync, rmSync } from 'node:fs'
import { writeProviderMirror } from '../../../automation/terraform/package.ts'
import type { OneResource } from './device-tools.ts'
import { type Environment, fetchAutomationTools, Workspace } from './workspace.ts'

/** `TERRAFORM=/path/to/terraform` runs the tests with another program. */
export const TOFU = process.env.TERRAFORM ?? 'tofu'
export const APPLY = ['apply', '-auto-approve', '-no-color', '-input=false']
export const PLAN = ['plan', '-no-color', '-input=false']
const SOURCE = 'limiquantix.internal/limiquantix/limiquantix'

export class Tofu extends Workspace {
  /** With the provider from a directory, and no other source of providers. */
  static async open(env: Environment, mirror?: string): Promise<Tofu> {
    const tofu = new Tofu(await fetchAutomationTools(), env)
    tofu.write('.terraformrc', `provider_installation {\n  filesystem_mirror { path = "${tofu.path('mirror')}" }\n}\n`)
    tofu.write(
      'provider.tf.json',
      JSON.stringify({ terraform: { required_providers: { limiquantix: { source: SOURCE } } } }),
    )
    await tofu.install(mirror)
    return tofu
  }

  /** Installs the provider in this mirror, or that of the work tree, in place of any other. */
  async install(mirror?: string): Promise<void> {
    rmSync(this.path('mirror'), { recursive: true, force: true })
    if (mirror === undefined) await writeProviderMirror(this.path('mirror'))
    else cpSync(mirror, this.path('mirror'), { recursive: true })
    const packed = this.path(`mirror/${SOURCE}`)
    const [version] = Object.keys(JSON.parse(readFileSync(`${packed}/index.json`, 'utf8')).versions)
    const zip = `terraform-provider-limiquantix_${version}`
    this.write(`mirror/${SOURCE}/${zip}_linux_amd64.zip`, readFileSync(`${packed}/${zip}.zip`))
    await this.run(TOFU, ['init', '-upgrade', '-no-color'])
  }

  async apply(env: Environment = {}): Promise<string> {
    return (await this.run(TOFU, APPLY, env)).output
  }

  async destroy(env: Environment = {}): Promise<string> {
    return (await this.run(TOFU, [...APPLY, '-destroy'], env)).output
  }

  async plan(env: Environment = {}): Promise<string> {
    return (await this.run(TOFU, PLAN, env)).output.replace(/\S+ Refreshing state\S+ \S+ /g, '')
  }

  async failure(args: string[], env: Environment = {}): Promise<string> {
    const { status, output } = await this.start(TOFU, args, env).ended
    if (status !== 1) throw new Error(`${args[0]} ended with ${status}: ${output}`)
    return output
  }

  /** A configuration with one resource of this type. */
  resource(type: string): OneResource {
    const address = `limiquantix_${type}.it`
    const plan: OneResource['plan'] = async (config, replacement) => {
      rmSync(this.path('main.tf'), { force: true })
      this.write('main.tf.json', JSON.stringify({ resource: { [`limiquantix_${type}`]: { it: config } } }))
      if (replacement === 'taint') await this.run(TOFU, ['taint', address])
      const options = ['-json', '-out=saved', ...(replacement === 'replace' ? [`-replace=${address}`] : [])]
      const { stdout } = await this.start(TOFU, [...PLAN, ...options]).ended
      const lines = stdout.trim().split('\n')
      const diagnostics = lines.flatMap(line => JSON.parse(line).diagnostic ?? [])
      const texts = (severity: string) =>
        diagnostics.flatMap(each => (each.severity === severity ? `${each.summary}: ${each.detail}` : []))
      const messages = { errors: texts('error'), warnings: texts('warning') }
      const apply = async () => [(await this.run(TOFU, [...APPLY, 'saved'])).output]
      if (messages.errors.length > 0) return { action: 'refused', ...messages, before: {}, after: {}, apply }
      const [{ change }] = JSON.parse((await this.run(TOFU, ['show', '-json', 'saved'])).stdout).resource_changes
      const action = change.actions.length > 1 ? 'replace' : change.actions[0].replace('no-op', 'none')
      return { action, ...messages, before: change.before ?? {}, after: change.after, apply }
    }
    const destroy = async () => {
      await this.destroy()
      rmSync(this.path('main.tf.json'))
    }
    return { plan, destroy }
  }

  get stateText(): string {
    return readFileSync(this.path('terraform.tfstate'), 'utf8')
  }

  instances(type: string): { attributes: Record<string, unknown>; private: string }[] {
    const { resources } = JSON.parse(this.stateText) as { resources: { type: string; mode: string; instances: [] }[] }
    return resources.flatMap(each =>
      each.type === `limiquantix_${type}` && each.mode === 'managed' ? each.instances : [],
    )
  }

  output(name: string): unknown {
    return JSON.parse(this.stateText).outputs[name].value
  }

  forget(): void {
    rmSync(this.path('terraform.tfstate'), { force: true })
  }
}
