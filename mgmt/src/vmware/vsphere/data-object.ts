/** A managed object, such as the `VirtualMachine` `vm-42`. */
export class Ref {
  readonly type: string
  readonly id: string

  constructor(type: string, id: string) {
    this.type = type
    this.id = id
  }
}

/**
 * A value in a response of vSphere. XML tells neither a list of one from a single value, nor a number from a text, so
 * the reader says what it expects. Paths are those of the API reference: `config.hardware.numCPU`.
 */
export class DataObject {
  name: string
  /** Its class, where that differs from the declared one. */
  type = ''
  /** The class of the managed object that it refers to. */
  refType = ''
  value = ''
  children: DataObject[] = []

  constructor(name: string) {
    this.name = name
  }

  all(path: string): DataObject[] {
    const dot = path.indexOf('.')
    if (dot === -1) return this.children.filter(({ name }) => name === path)
    return this.all(path.slice(0, dot)).flatMap(child => child.all(path.slice(dot + 1)))
  }

  /** An empty object if it is not set. */
  get(path: string): DataObject {
    return this.all(path)[0] ?? new DataObject('')
  }

  has(path: string): boolean {
    return this.all(path).length > 0
  }

  text(path: string): string {
    return this.get(path).value
  }

  texts(path: string): string[] {
    return this.all(path).map(({ value }) => value)
  }

  number(path: string): number | null {
    const text = this.text(path)
    return /^-?\d{1,19}$/.test(text) ? Number(text) : null
  }

  flag(path: string): boolean {
    return /^(true|1)$/.test(this.text(path))
  }

  get ref(): Ref {
    return new Ref(this.refType, this.value)
  }
}

/** An `ObjectContent` as one object, which has its properties at their paths and its own ID as its value. */
export function managedObject(content: DataObject): DataObject {
  const object = content.get('obj')
  for (const property of content.all('propSet')) {
    const path = property.text('name').split('.')
    const name = path.pop() ?? ''
    let parent = object
    for (const step of path) {
      if (!parent.has(step)) parent.children.push(new DataObject(step))
      parent = parent.get(step)
    }
    const value = property.get('val')
    for (const each of value.type.startsWith('ArrayOf') ? value.children : [value]) {
      each.name = name
      parent.children.push(each)
    }
  }
  return object
}

/** vSphere escapes three characters in the names of its objects. */
export const unescaped = (name: string): string => name.replace(/%(25|2f|5c)/gi, decodeURIComponent)
