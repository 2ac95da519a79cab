import { readFileSync, rmSync } from 'node:fs'
import { writeProviderMirror } from '../../../automation/terraform/package.ts'
import { type Environment, fetchAutomationTools, Workspace } from './workspace.ts'

/** `TERRAFORM=/path/to/terraform` runs the tests with another program. */
export const TOFU = process.env.TERRAFORM ?? 'tofu'
export const APPLY = ['apply', '-auto-approve', '-no-color', '-input=false']
export const PLAN = ['plan', '-no-color', '-input=false']
const SOURCE = 'limiquantix.internal/limiquantix/limiquantix'

export class Tofu extends Workspace {
  /** With the provider of the work tree, from a directory, and no other source of providers. */
  static async open(env: Environment): Promise<Tofu> {
    const tofu = new Tofu(await fetchAutomationTools(), env)
    await writeProviderMirror(tofu.path('mirror'))
    const packed = tofu.path(`mirror/${SOURCE}`)
    const [version] = Object.keys(JSON.parse(readFileSync(`${packed}/index.json`, 'utf8')).versions)
    const zip = `terraform-provider-limiquantix_${version}`
    tofu.write(`mirror/${SOURCE}/${zip}_linux_amd64.zip`, readFileSync(`${packed}/${zip}.zip`))
    tofu.write('.terraformrc', `provider_installation {\n  filesystem_mirror { path = "${tofu.path('mirror')}" }\n}\n`)
    tofu.write(
      'provider.tf.json',
      JSON.stringify({ terraform: { required_providers: { limiquantix: { source: SOURCE } } } }),
    )
    await tofu.run(TOFU, ['init', '-no-color'])
    return tofu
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
