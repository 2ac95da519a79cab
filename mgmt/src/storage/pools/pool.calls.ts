/** Gets the pending result of a call, and a function that repeats the call. */
type Interceptor = (name: PropertyKey, result: Promise<unknown>, again: () => Promise<unknown>) => Promise<unknown>

/** The same driver, whose asynchronous calls, and those of its layers, end in `interceptor`. */
export function intercepting<T extends object>(driver: T, interceptor: Interceptor): T {
  return new Proxy(driver, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name)
      if (name === 'layers') return intercepting(value as object, interceptor)
      if (typeof value !== 'function') return value
      return (...args: unknown[]) => {
        const call = () => Reflect.apply(value, target, args)
        const result: unknown = call()
        return result instanceof Promise ? interceptor(name, result, call) : result
      }
    },
  })
}
