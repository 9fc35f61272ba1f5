// Tests the gateway with the official OpenAI client: node client.mjs BASE_URL EXPECTED_TEXT
import assert from "node:assert";
import OpenAI from "openai";

const client = new OpenAI({baseURL: process.argv[2], apiKey: "x", maxRetries: 0, timeout: 20000});
const ask = {model: "m", messages: [{role: "user", content: "Is it broken?"}]};
const text = process.argv[3];
const tools = [{type: "function", function: {name: "forecast", parameters: {type: "object"}}}];

const tests = {
    async chat() {
        const answer = await client.chat.completions.create(ask);
        assert.equal(answer.choices[0].message.content, text);
    },
    async streaming() {
        let all = "";
        for await (const chunk of await client.chat.completions.create({...ask, stream: true}))
            all += chunk.choices[0].delta.content ?? "";
        assert.equal(all, text);
    },
    async tools() {
        const answer = await client.chat.completions.create({...ask, tools});
        assert.equal(answer.choices[0].message.tool_calls[0].function.name, "forecast");
    },
    async embeddings() {
        const answer = await client.embeddings.create(
            {model: "m", input: "x", encoding_format: "float"});
        assert.deepEqual(answer.data[0].embedding, [0.5, -1]);
    },
    async errors() {
        await assert.rejects(client.chat.completions.create({...ask, model: "unknown"}),
                             OpenAI.NotFoundError);
    },
};

for (const [name, test] of Object.entries(tests)) {
    try {
        await test();
        console.log(`ok openai for JavaScript: ${name}`);
    } catch (error) {
        console.log(error);
        console.log(`not ok openai for JavaScript: ${name}`);
    }
}
