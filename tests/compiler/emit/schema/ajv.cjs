// Reads [schema, [[entry of $defs, value], ...]], and writes ajv's verdict on each value.
const Ajv = require('ajv/dist/2020');

const [schema, cases] = JSON.parse(require('fs').readFileSync(0, 'utf8'));
// The last two only silence advice: keywords next to a $ref do not repeat its `type`.
const ajv = new Ajv({ validateFormats: false, strictTypes: false, strictTuples: false });
ajv.addSchema(schema, 'm');
console.log(JSON.stringify(cases.map(([name, value]) => ajv.validate(`m#/$defs/${name}`, value))));
